/**
 * A Majordomo worker, whose service converts requests to upper case.
 *
 *     node examples/majordomo/worker.ts [ADDRESS [SERVICE [MILLISECONDS-OF-WORK [MILLISECONDS-BETWEEN-HEARTBEATS]]]]
 */
import { setTimeout } from 'node:timers/promises'
import { Worker } from './mdp-worker.ts'

const [address = 'tcp://127.0.0.1:5555', service = 'capitals', workMs = '100', heartbeat = '2500'] =
  process.argv.slice(2)
const shutdown = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => shutdown.abort())

await new Worker({ address, service, heartbeat: Number(heartbeat), answer }).run(shutdown.signal)

async function answer(...body: Buffer[]): Promise<string[]> {
  console.log(`worker: working on ${body}`)
  await setTimeout(Number(workMs))
  return body.map((each) => String(each).toUpperCase())
}
