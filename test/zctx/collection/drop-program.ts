// Drops objects, and waits until they have been garbage-collected.

import { liveHandles } from '../../../src/index.ts'
import { collectUntil } from '../../helpers/gc.ts'
import { DROPS, type DropName } from './scope.ts'

async function drop(): Promise<void> {
  await DROPS[process.argv[2] as DropName]()
}

await drop()
await collectUntil(() => liveHandles() === 0)
