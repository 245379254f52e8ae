// Prints the handles that survive garbage collections while a context has a user. Then it ends that use, and waits
// until all handles have been garbage-collected.

import { diagnostics, liveHandles, zctx } from '../../../src/index.ts'
import { collectRepeatedly, collectUntil } from '../../helpers/gc.ts'
import { USERS, type UserName } from './scope.ts'

// A function that awaits may keep its temporary values reachable, so the context is created in another one
const start = () => USERS[process.argv[2] as UserName](zctx.new())

async function use(): Promise<void> {
  const end = await start()
  await collectRepeatedly(10)
  console.log(JSON.stringify(diagnostics().live))
  end()
}

await use()
await collectUntil(() => liveHandles() === 0)
