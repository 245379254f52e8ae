// The durable queues: a JetStreamQueue, and BullMQ on Redis with its append-only file. With either queue,
// this process submits short tasks, serves the queue, and reads all results.

import { check } from '../method/turns.ts'
import { importEngines, importUntyped, numbers, PYTHON, twice, type Work } from './work.ts'

const BULLMQ_BULK_SIZE = 500
/** BullMQ's guide advises a high concurrency for jobs that hardly compute. */
const BULLMQ_CONCURRENCY = 100

interface Closable {
  waitUntilReady(): Promise<unknown>
  close(): Promise<void>
}

/** The parts of BullMQ that are used here. */
interface BullMq {
  Queue: new (name: string, options: object) => Closable & { addBulk(jobs: object[]): Promise<unknown> }
  QueueEvents: new (
    name: string,
    options: object,
  ) => Closable & { on(event: 'completed', listener: (job: { returnvalue: unknown }) => void): void }
  Worker: new (name: string, work: (job: { data: number }) => Promise<number>, options: object) => Closable
}

/** Opens a queue on the NATS server at `port`, and serves it with two engines. */
export async function startQueue(port: string, language: 'node' | 'python' = 'node'): Promise<Work> {
  const { Engines, python } = await importEngines()
  const { JetStreamQueue } = await importEngines<typeof import('@czmq/engine/jetstream')>('jetstream')
  const engines = await Engines.start({
    count: 2,
    ...(language === 'python' && { language, command: PYTHON }),
  })
  const task = language === 'python' ? python<typeof twice>('lambda value: value * 2') : twice
  const queue = await JetStreamQueue.open({ servers: `127.0.0.1:${port}`, name: 'benchmark' })
  const served = queue.serve(engines)
  let batches = 0
  return {
    async run(count) {
      let item = 0
      for await (const value of queue.map(task, numbers(count), { id: `batch-${++batches}` }))
        check(value, twice(item++))
      check(item, count)
    },
    close: () => Promise.all([queue.close(), served]).then(() => engines.close()),
  }
}

/** Opens a queue on the Redis server at `port`, and serves it in this process. */
export async function startBullMq(port: string): Promise<Work> {
  const { Queue, QueueEvents, Worker } = await importUntyped<BullMq>('bullmq')
  const [name, connection] = ['benchmark', { host: '127.0.0.1', port: Number(port) }]
  const [queue, events] = [
    new Queue(name, { connection }),
    new QueueEvents(name, { connection, lastEventId: '0' }),
  ]
  const worker = new Worker(name, async ({ data }) => twice(data), {
    connection,
    concurrency: BULLMQ_CONCURRENCY,
  })
  await Promise.all([queue, events, worker].map((each) => each.waitUntilReady()))
  let onResult = (_: number): void => undefined
  events.on('completed', ({ returnvalue }) => onResult(Number(returnvalue)))
  return {
    async run(count) {
      let [received, sum] = [0, 0]
      const completed = new Promise<void>((resolve) => {
        onResult = (value) => {
          sum += value
          if (++received === count) resolve()
        }
      })
      const jobs = numbers(count).map((data) => ({ name: 'twice', data }))
      for (let at = 0; at < count; at += BULLMQ_BULK_SIZE)
        await queue.addBulk(jobs.slice(at, at + BULLMQ_BULK_SIZE))
      await completed
      check(sum, count * (count - 1))
    },
    close: () => Promise.all([worker, events, queue].map((each) => each.close())),
  }
}
