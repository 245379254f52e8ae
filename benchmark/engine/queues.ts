// Short tasks through a durable queue, from submission to the last result read: a JetStreamQueue, and BullMQ on
// Redis with its append-only file. In both, this process submits, serves and reads.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type * as own from '@czmq/engine'
import type * as ownQueue from '@czmq/engine/jetstream'
import { type Contestants, importUntyped, measureRate } from './contestants.ts'

const ITEMS = Array.from({ length: 10_000 }, (_, index) => index)
const BULLMQ_BULK_SIZE = 500
const BULLMQ_CONCURRENCY = 32

interface Server {
  port: number
  stop(): Promise<void>
}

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
  ) => Closable & { on(event: 'completed', listener: () => void): void }
  Worker: new (name: string, work: (job: { data: number }) => Promise<number>, options: object) => Closable
}

const NO_CONTESTANTS: Contestants = { measurements: new Map(), end: async () => {} }

/** @param base - The path of another built checkout to measure instead of this one. */
export async function queueContestants(base?: string): Promise<Contestants> {
  const locate = (file: string) => base && pathToFileURL(resolve(base, 'packages/engine/dist', file)).href
  const { Engines } = await importUntyped<typeof own>(locate('index.js') ?? '@czmq/engine')
  const { JetStreamQueue } = await importUntyped<typeof ownQueue>(
    locate('jetstream.js') ?? '@czmq/engine/jetstream',
  )
  const server = await startServer('nats-server', 'Server is ready', (port, folder) =>
    `-js -a 127.0.0.1 -p ${port} -sd`.split(' ').concat(folder),
  )
  if (server === null) return NO_CONTESTANTS
  const engines = await Engines.start({ count: 2 })
  let runs = 0
  const measure = async () => {
    const queue = await JetStreamQueue.open({ servers: `127.0.0.1:${server.port}`, name: `run-${++runs}` })
    const served = queue.serve(engines)
    const rate = await measureRate(ITEMS.length, async () => {
      let item = 0
      for await (const value of queue.map((x: number) => x * 2, ITEMS, { id: 'batch' }))
        if (value !== 2 * item++) throw new Error(`The queue has returned ${value} for item ${item - 1}`)
    })
    await Promise.all([queue.close(), served])
    return rate
  }
  return {
    measurements: new Map([['queue', measure]]),
    end: () => Promise.all([engines.close(), server.stop()]),
  }
}

export async function bullMqContestants(): Promise<Contestants> {
  const { Queue, QueueEvents, Worker } = await importUntyped<BullMq>('bullmq')
  const server = await startServer('redis-server', 'Ready to accept', (port, folder) =>
    `--bind 127.0.0.1 --port ${port} --appendonly yes --dir`.split(' ').concat(folder),
  )
  if (server === null) return NO_CONTESTANTS
  const connection = { host: '127.0.0.1', port: server.port }
  let runs = 0
  const measure = async () => {
    const name = `run-${++runs}`
    const [queue, events] = [new Queue(name, { connection }), new QueueEvents(name, { connection })]
    const worker = new Worker(name, async ({ data }) => data * 2, {
      connection,
      concurrency: BULLMQ_CONCURRENCY,
    })
    await Promise.all([queue, events, worker].map((each) => each.waitUntilReady()))
    const rate = await measureRate(ITEMS.length, async () => {
      let count = 0
      const completed = new Promise<void>((resolve) =>
        events.on('completed', () => ++count === ITEMS.length && resolve()),
      )
      for (let at = 0; at < ITEMS.length; at += BULLMQ_BULK_SIZE)
        await queue.addBulk(ITEMS.slice(at, at + BULLMQ_BULK_SIZE).map((data) => ({ name: 'twice', data })))
      await completed
    })
    await Promise.all([worker, events, queue].map((each) => each.close()))
    return rate
  }
  return { measurements: new Map([['bullmq', measure]]), end: () => server.stop() }
}

/** Starts a server with a free port and an empty folder. Resolves to null if it is not installed. */
async function startServer(
  command: string,
  readyText: string,
  getArgs: (port: string, folder: string) => string[],
): Promise<Server | null> {
  const port = await findFreePort()
  const folder = mkdtempSync(join(tmpdir(), 'czmq-benchmark-'))
  const removeFolder = () => rmSync(folder, { recursive: true, force: true })
  // Debian installs nats-server in /usr/sbin
  const env = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin` }
  const server = spawn(command, getArgs(String(port), folder), { env })
  const isReady = await new Promise<boolean>((resolve, reject) => {
    let log = ''
    for (const stream of [server.stdout, server.stderr])
      stream.on('data', (text) => {
        log += text
        if (log.includes(readyText)) resolve(true)
      })
    server
      .on('error', () => resolve(false))
      .on('exit', () => reject(new Error(`${command} has ended: ${log}`)))
  })
  if (!isReady) {
    console.error(`${command} is not installed, so its measurement is left out`)
    removeFolder()
    return null
  }
  process.on('exit', () => server.kill())
  const stop = async () => {
    server.kill()
    await once(server, 'exit')
    removeFolder()
  }
  return { port, stop }
}

async function findFreePort(): Promise<number> {
  const listener = createServer().listen(0, '127.0.0.1')
  await once(listener, 'listening')
  const { port } = listener.address() as AddressInfo
  await once(listener.close(), 'close')
  return port
}
