// Runs one contestant: `peer.ts CONTESTANT STEP [PORT]`. It reads counts from stdin, and submits STEP tasks
// at once.

import { serveTurns } from '../method/turns.ts'
import { CONTESTANTS } from './contestants.ts'

const [name, stepText, port = ''] = process.argv.slice(2)
const step = Number(stepText)
const work = await CONTESTANTS[name as keyof typeof CONTESTANTS](port)
console.log('ready')
await serveTurns(async (count) => {
  for (let done = 0; done < count; done += step) await work.run(step)
})
await work.close()
process.exit(0)
