/**
 * Hashes lines until the dispatcher ends. At SIGTERM, it leaves without losing a task.
 *
 *     node examples/tasks/worker.ts KEYS ADDRESS
 */
import { hash } from 'node:crypto'
import { curveClient, TaskWorker } from 'czmq'

const [keys, address = ''] = process.argv.slice(2)
const stop = new AbortController()
process.once('SIGTERM', () => stop.abort())

const worker = new TaskWorker<string, string>()
curveClient(worker, { serverKey: `${keys}/dispatcher`, certificate: `${keys}/worker` })
worker.connect(address)
await worker.serve((line) => hash('sha256', line), { signal: stop.signal })
