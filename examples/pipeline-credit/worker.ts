/**
 * A worker: squares the numbers that the ventilator sends, and pushes the results to the sink. On SIGINT or SIGTERM, it
 * asks for no more tasks, and finishes those that it has been given.
 *
 *     node examples/pipeline-credit/worker.ts FOLDER NAME [MILLISECONDS-OF-WORK [VENTILATOR SINK]]
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { CzmqError, Dealer, Push } from 'czmq'
import { LINK_OPTIONS, LINK_TIMEOUT_MS, SINK_ADDRESS, secureClient, VENTILATOR_ADDRESS } from './common.ts'

/** The maximum number of unacknowledged tasks. More than one hides network latency. */
const CREDIT = 3
/** How long a stopping worker waits for the ventilator, and then for the sink. */
const STOP_TIMEOUT_MS = LINK_TIMEOUT_MS + 2000

const [folder = 'job', name = 'ada', work = '20', ventilatorAt = VENTILATOR_ADDRESS, sinkAt = SINK_ADDRESS] =
  process.argv.slice(2)
// Credit limits the queue, so no high-water mark is needed
const tasks = new Dealer({ ...LINK_OPTIONS, linger: 0, receiveHighWaterMark: 0 })
const results = new Push({ ...LINK_OPTIONS, linger: STOP_TIMEOUT_MS })
secureClient(tasks, folder, { client: name, server: 'ventilator' })
secureClient(results, folder, { client: name, server: 'sink' })

let isLeaving = false
// Register after every handshake, because the ventilator treats each connection as a new worker
tasks.events.on('handshake', () => tasks.trySend(isLeaving ? 'leaving' : ['ready', String(CREDIT)]))
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, leave)
tasks.connect(ventilatorAt)
results.connect(sinkAt)
console.log(`${name}: started`)

try {
  for await (const [command, task] of tasks) {
    if (String(command) === 'bye') break
    console.log(`${name}: working on ${task}`)
    await sleep(Number(work))
    await results.send([String(task), String(Number(task) ** 2), name])
  }
  tasks.close()
  results.close()
} catch (error) {
  // A call can fail with EACCES before the event arrives, whose listener in secureClient reports it and exits
  if (!(error instanceof CzmqError && error.code === 'EACCES')) throw error
}

function leave(): void {
  if (tasks.closed) return
  isLeaving = true
  tasks.trySend('leaving')
  // Without a ventilator, no `bye` arrives
  const giveUp = () => (!tasks.closed && tasks.readable ? timer.refresh() : tasks.close())
  const timer: NodeJS.Timeout = setTimeout(giveUp, STOP_TIMEOUT_MS).unref()
}
