// The contestants without ZeroMQ. They are installed in ../engine, whose benchmark uses them, too.

import { importUntyped } from '../engine/work.ts'
import type { Contestant, Result } from './contestant.ts'
import { type Task, work } from './loads.ts'

const QUEUE = 'tasks'
const PISCINA_CALLS_AT_ONCE = 64
/** BullMQ's guide advises a high concurrency for jobs that hardly compute. */
const BULLMQ_CONCURRENCY = 32

/** A job's data is JSON, so bytes are in Base64. */
type JobData = Exclude<Task, Uint8Array> | { base64: string }

interface Piscina {
  Piscina: new (options: object) => { run(task: Task): Promise<Result> }
}

interface Ready {
  waitUntilReady(): Promise<unknown>
}

interface BullMq {
  Queue: new (name: string, options: object) => { addBulk(jobs: object[]): Promise<unknown> }
  QueueEvents: new (
    name: string,
    options: object,
  ) => Ready & { on(event: 'completed', listener: (job: { returnvalue: Result }) => void): void }
  Worker: new (name: string, work: (job: { data: JobData }) => Promise<Result>, options: object) => Ready
}

const connectionTo = (port: string) => ({ host: '127.0.0.1', port: Number(port) })

export const piscina: Contestant = {
  async open({ workers }) {
    const { Piscina } = await importUntyped<Piscina>('piscina')
    const filename = new URL('loads.ts', import.meta.url).href
    const pool = new Piscina({ filename, name: 'work', minThreads: workers, maxThreads: workers })
    const run = async (task: Task): Promise<number> => (await pool.run(task)).n
    const map = async (tasks: Task[]): Promise<number> => {
      const queue = tasks.values()
      let sum = 0
      const takeTasks = async (): Promise<void> => {
        for (const task of queue) {
          const { n } = await pool.run(task)
          sum += n
        }
      }
      await Promise.all(Array.from({ length: PISCINA_CALLS_AT_ONCE }, takeTasks))
      return sum
    }
    return { address: '', map, run }
  },
}

export const bullMq: Contestant = {
  async open({ isLarge }, port) {
    const { Queue, QueueEvents } = await importUntyped<BullMq>('bullmq')
    const connection = connectionTo(port)
    const queue = new Queue(QUEUE, { connection, streams: { events: { maxLen: 1_000_000 } } })
    const events = new QueueEvents(QUEUE, { connection, lastEventId: '0' })
    let onResult = (_: Result): void => undefined
    events.on('completed', ({ returnvalue }) => onResult(returnvalue))
    await events.waitUntilReady()

    const bulkSize = isLarge ? 4 : 500
    const toJob = (task: Task) => ({
      name: 'task',
      data: Buffer.isBuffer(task) ? { base64: task.toString('base64') } : task,
    })
    const map = async (tasks: Task[]): Promise<number> => {
      const { promise, resolve } = Promise.withResolvers<number>()
      let left = tasks.length
      let sum = 0
      onResult = ({ n }) => {
        sum += n
        if (--left === 0) resolve(sum)
      }
      for (let index = 0; index < tasks.length; index += bulkSize)
        await queue.addBulk(tasks.slice(index, index + bulkSize).map(toJob))
      return promise
    }
    return { address: port, map }
  },

  async serve({ isLarge, isSerial, createTask }, port) {
    const { Worker } = await importUntyped<BullMq>('bullmq')
    const isTiny = !isLarge && !isSerial && !('waitMs' in createTask(0))
    const options = {
      connection: connectionTo(port),
      concurrency: isTiny ? BULLMQ_CONCURRENCY : 1,
      removeOnComplete: { count: 0 },
    }
    const handle = async ({ data }: { data: JobData }) =>
      work('base64' in data ? Buffer.from(data.base64, 'base64') : data)
    await new Worker(QUEUE, handle, options).waitUntilReady()
  },
}
