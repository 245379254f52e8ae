// Drops an object that is at work, and prints the handles that survive garbage collections.

import { diagnostics } from '../../../src/index.ts'
import { collectRepeatedly } from '../../helpers/gc.ts'
import { WORK, type WorkName } from './scope.ts'

async function start(): Promise<void> {
  await WORK[process.argv[2] as WorkName]()
}

await start()
await collectRepeatedly(10)
console.log(JSON.stringify(diagnostics().live))
