/**
 * The ventilator waits for the workers, reports the number of tasks to the sink, and pushes the tasks
 * round-robin. It exits only on the kill signal, because tasks may still be queued for a busy worker.
 *
 *     node examples/pipeline-kill/ventilator.ts [TASKS [WORKERS [ADDRESS-FOR-WORKERS RESULTS CONTROL]]]
 */
import { Push, Subscriber } from 'czmq'

const [
  count = '100',
  workers = '2',
  tasksAt = 'tcp://127.0.0.1:5561',
  resultsAt = 'tcp://127.0.0.1:5562',
  controlAt = 'tcp://127.0.0.1:5563',
] = process.argv.slice(2)
const tasks = new Push({ linger: 0 })
const sink = new Push()
const control = new Subscriber()
control.subscribe('kill')
control.connect(controlAt)
sink.connect(resultsAt)
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))

console.log(`ventilator: tasks at ${await tasks.bind(tasksAt)}`)
// Wait for all workers, or the first to connect would get every task
await Promise.all([tasks.waitForPeers(Number(workers)), control.waitForPeers(1)])

await sink.send(['expect', count])
await sink.end()
// The signal may arrive while `send` waits for workers that have all left
const killed = control.receive().then(() => tasks.close())
try {
  for (let task = 1; task <= Number(count); task++) await tasks.send(task)
  console.log(`ventilator: ${count} tasks are distributed`)
} catch (error) {
  if (!tasks.closed) throw error
  process.exitCode = 1
}
await killed
