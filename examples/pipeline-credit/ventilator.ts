/**
 * The ventilator: gives numbered tasks to workers that have credit, and gives a task out again if the sink does not
 * acknowledge it in time. It ends when all tasks are acknowledged. After a restart, it continues from its journal.
 *
 *     node examples/pipeline-credit/ventilator.ts FOLDER [TASKS [TIMEOUT-IN-MILLISECONDS [ADDRESS]]]
 */
import { join } from 'node:path'
import { Router } from 'czmq'
import { Journal, LINK_OPTIONS, secureServer, VENTILATOR_ADDRESS } from './common.ts'

interface Worker {
  readonly id: Buffer
  /** The number of further tasks that this worker accepts. */
  credit: number
}

const [folder = 'job', count = '100', timeout = '2000', address = VENTILATOR_ADDRESS] = process.argv.slice(2)
const acknowledged = new Journal(join(folder, 'acknowledged'))
/** The unassigned tasks, in dispatch order. */
const waiting = Array.from({ length: Number(count) }, (_, index) => index + 1).filter(
  (task) => !acknowledged.has(task),
)
const assigned = new Map<number, { worker: Worker; timer: NodeJS.Timeout }>()
/** The workers by routing id. A worker that reconnects has a new id. */
const workers = new Map<string, Worker>()

// Credit limits the queues, so no high-water mark is needed
const router = new Router({
  ...LINK_OPTIONS,
  mandatory: true,
  linger: 0,
  sendHighWaterMark: 0,
  receiveHighWaterMark: 0,
})
secureServer(router, folder, 'ventilator')
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => router.close())
console.log(`ventilator: tasks at ${await router.bind(address)}`)

distribute()
for await (const [id = Buffer.of(), command, number] of router) {
  const key = id.toString('hex')
  if (String(command) === 'ready') workers.set(key, { id: Buffer.from(id), credit: Number(number) })
  else if (String(command) === 'leaving') dismiss(id)
  else if (String(command) === 'done') acknowledge(Number(number))
  distribute()
}

/** Gives out tasks while there is credit, and ends the program after the last acknowledgement. */
function distribute(): void {
  for (const worker of workers.values()) {
    while (worker.credit > 0 && waiting[0] !== undefined && send(worker.id, 'task', String(waiting[0])))
      assign(waiting.shift() as number, worker)
  }
  if (waiting.length > 0 || assigned.size > 0) return
  console.log(`ventilator: all ${count} tasks are done`)
  router.close()
}

function assign(task: number, worker: Worker): void {
  worker.credit--
  assigned.set(task, { worker, timer: setTimeout(() => expire(task, worker), Number(timeout)).unref() })
}

/** Unassigns a task, and returns the credit to its worker. */
function release(task: number): void {
  const assignment = assigned.get(task)
  if (!assignment) return
  assigned.delete(task)
  clearTimeout(assignment.timer)
  assignment.worker.credit++
}

function acknowledge(task: number): void {
  acknowledged.add(task)
  // After its timeout, a task may be waiting again
  if (!assigned.has(task) && waiting.includes(task)) waiting.splice(waiting.indexOf(task), 1)
  release(task)
}

/** Requeues a task that timed out. Its worker may be stuck, so it moves to the end of the dispatch order. */
function expire(task: number, worker: Worker): void {
  if (router.closed) return
  console.log(`ventilator: task ${task} was not acknowledged in time`)
  release(task)
  waiting.unshift(task)
  const key = worker.id.toString('hex')
  if (workers.delete(key)) workers.set(key, worker)
  distribute()
}

/** Removes a worker and sends `bye`, which tells it that no more tasks follow. */
function dismiss(id: Buffer): void {
  workers.delete(id.toString('hex'))
  send(id, 'bye')
}

/** Sends to a worker. If it has disconnected, removes it and returns false. */
function send(id: Buffer, ...frames: string[]): boolean {
  try {
    return router.trySend([id, ...frames])
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EHOSTUNREACH') throw error
    workers.delete(id.toString('hex'))
    return false
  }
}
