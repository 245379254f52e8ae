/**
 * A worker pulls tasks and pushes results to the sink, until the sink publishes the kill signal.
 *
 *     node examples/pipeline-kill/worker.ts [NAME [MILLISECONDS-OF-WORK [TASKS RESULTS CONTROL]]]
 */
import { setTimeout } from 'node:timers/promises'
import { Pull, Push, Subscriber } from 'czmq'

const [
  name = `worker ${process.pid}`,
  workMs = '20',
  tasksAt = 'tcp://127.0.0.1:5561',
  resultsAt = 'tcp://127.0.0.1:5562',
  controlAt = 'tcp://127.0.0.1:5563',
] = process.argv.slice(2)
const shutdown = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => shutdown.abort())
const control = new Subscriber()
control.subscribe('kill')
control.connect(controlAt)
// After the kill signal, the sink takes no more results
const results = new Push({ linger: 1000 })
results.connect(resultsAt)
const tasks = new Pull()

await Promise.all([watchForKill(), processTasks()])

async function watchForKill(): Promise<void> {
  // The loop ends when the other loop closes the socket
  for await (const _ of control) shutdown.abort()
}

async function processTasks(): Promise<void> {
  try {
    // Take no tasks until the sink has both connections. Otherwise it might finish without this worker, and the
    // sink of the next run would get the results
    const limits = { signal: shutdown.signal, timeout: 60_000 }
    for (const each of [results, control]) await each.waitForPeers(1, limits)
    tasks.connect(tasksAt)
    for (;;) {
      const [task = ''] = await tasks.receive({ signal: shutdown.signal })
      console.log(`${name}: working on ${task}`)
      await setTimeout(Number(workMs))
      await results.send(['result', task, name])
    }
  } catch (error) {
    if (!shutdown.signal.aborted) throw error
  }
  control.close()
  tasks.close()
}
