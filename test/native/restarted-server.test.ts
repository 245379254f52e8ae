import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { Client, Dealer, Pair, Pull, zmq, zsock, zstr } from '../../src/index.ts'
import { isPatched } from '../helpers/patched.ts'
import { describeIf } from '../helpers/skip.ts'
import { until } from '../helpers/until.ts'
import { closeAll, nextEvent, open, upTo } from '../sockets/ends.ts'
import * as zmtp from '../system/attacks/zmtp.ts'

type Worker = Dealer | Pair | Client | Pull

const MARKS = { receiveHighWaterMark: 4, sendHighWaterMark: 4, reconnectInterval: 5 }
const WORKERS = [
  [Dealer, 'DEALER'],
  [Pair, 'PAIR'],
  [Client, 'SERVER'],
] as const

const jobsOf = (run: number, count = 50): string[] => upTo(count).map((index) => `${run}.${index}`)

/** Receives jobs. With `reply`, it awaits a send after each one. */
async function work(worker: Worker, count: number, reply?: () => Promise<void>): Promise<string[]> {
  const jobs: string[] = []
  while (jobs.length < count) {
    jobs.push(String(await worker.receive()))
    await reply?.()
  }
  return jobs
}

const describeWithReset = describeIf(
  'the patched libzmq, and a system that keeps its buffer after a reset',
  isPatched && process.platform === 'linux',
)

describeWithReset('a worker whose server ends', () => {
  // The server is a TCP listener, so that it keeps its port, and can reset a connection at a known point
  let listener: Server
  let address: string
  let waiting: Socket[]

  beforeEach(async () => {
    waiting = []
    listener = createServer({ noDelay: true }, (each) => waiting.push(each.on('error', () => {}).resume()))
    await once(listener.listen(0, '127.0.0.1'), 'listening')
    address = `tcp://127.0.0.1:${(listener.address() as AddressInfo).port}`
  })

  afterEach(() => {
    closeAll()
    listener.close()
  })

  /** Sends the handshake on the worker's next connection. */
  async function accept(type: string): Promise<Socket> {
    await until(() => waiting.length > 0)
    const connection = waiting.shift()
    assert.ok(connection)
    connection.write(Buffer.concat([zmtp.greeting('NULL'), zmtp.command('READY', zmtp.metadata(type))]))
    return connection
  }

  async function serve(worker: Worker, type: string, jobs: string[]): Promise<Socket> {
    const [connection] = await Promise.all([accept(type), nextEvent(worker, 'handshake')])
    await new Promise((resolve) =>
      connection.write(Buffer.concat(jobs.map((job) => zmtp.frame(job))), resolve),
    )
    return connection
  }

  async function serveAndReset(worker: Worker, type: string, jobs: string[]): Promise<void> {
    await once((await serve(worker, type, jobs)).resetAndDestroy(), 'close')
  }

  for (const [Class, type] of WORKERS)
    for (const options of [
      {},
      { immediate: true },
      { reconnectStop: 1 },
      { immediate: true, reconnectStop: 1 },
    ])
      it(`reconnects while it only sends, and keeps all jobs in order: ${Class.name} ${JSON.stringify(options)}`, async () => {
        const worker = open(new Class({ ...MARKS, ...options }))
        worker.connect(address)
        for (const run of upTo(3)) {
          await serveAndReset(worker, type, jobsOf(run))
          await until(() => {
            worker.trySend('result')
            return waiting.length > 0
          })
        }
        await serve(worker, type, jobsOf(3))
        const expected = upTo(4).flatMap((run) => jobsOf(run))
        assert.deepEqual(await work(worker, 200, () => worker.send('result')), expected)
      })

  for (const [immediate, count, restarts] of [
    [false, 50, 2],
    [true, 50, 2],
    [true, 2, 4],
  ] as const)
    it(`stops reconnecting while it is full and unused: immediate ${immediate}, ${count} jobs each time`, async () => {
      const worker = open(new Dealer({ ...MARKS, immediate }))
      worker.connect(address)
      for (const run of upTo(restarts)) await serveAndReset(worker, 'DEALER', jobsOf(run, count))
      await assert.rejects(until(() => waiting.length > 0, { timeout: 100 }))
      const expected = upTo(restarts + 1).flatMap((run) => jobsOf(run, count))
      const [jobs] = await Promise.all([
        work(worker, expected.length),
        serve(worker, 'DEALER', jobsOf(restarts, count)),
      ])
      assert.deepEqual(jobs, expected)
    })

  it('keeps the jobs of a Pull with immediate in order', async () => {
    const worker = open(new Pull({ immediate: true, reconnectInterval: 5 }))
    worker.connect(address)
    for (const run of upTo(3)) await serveAndReset(worker, 'PUSH', jobsOf(run))
    assert.deepEqual(
      await work(worker, 150),
      upTo(3).flatMap((run) => jobsOf(run)),
    )
  })

  it('publishes its first message to each new subscriber with immediate, although it was not used in between', async () => {
    // Unlike a class, a zsock learns of the old connection's end only during the send
    const publisher = zsock.new(zmq.PUB)
    try {
      zsock.setImmediate(publisher, 1)
      zsock.setReconnectIvl(publisher, 5)
      zsock.connect(publisher, address)
      for (const _ of upTo(10)) {
        const connection = await accept('SUB')
        let received = ''
        connection.on('data', (chunk) => {
          received += chunk
        })
        await until(() => received.includes('READY'))
        connection.write(zmtp.frame('\x01'))
        // The second reply shows that libzmq has passed the subscription to the socket
        for (const context of ['first', 'second']) {
          connection.write(zmtp.command('PING', Buffer.from(`\0\0${context}`)))
          await until(() => received.endsWith(context))
        }
        zstr.send(publisher, 'news')
        await until(() => received.endsWith('news'))
        connection.destroy()
      }
    } finally {
      zsock.destroy(publisher)
    }
  })

  it('delivers its results to the next server after it was closed with a full queue', async () => {
    const worker = open(new Dealer({ ...MARKS, sendHighWaterMark: 0, reconnectStop: 1, linger: 60_000 }))
    worker.connect(address)
    await serveAndReset(worker, 'DEALER', jobsOf(0))
    // libzmq may write the first message to the old connection
    await worker.sendMany([Buffer.alloc(100_000), 'last result'])
    worker.close()
    let received = ''
    const connection = await accept('DEALER')
    connection.on('data', (chunk) => {
      received += chunk
    })
    await until(() => received.endsWith('last result'))
  })

  it('closes its new connection at disconnect, although jobs of the old one are unread', async () => {
    const worker = open(new Dealer({ ...MARKS, immediate: true }))
    worker.connect(address)
    await serveAndReset(worker, 'DEALER', jobsOf(0))
    const closed = once(await serve(worker, 'DEALER', []), 'close')
    worker.disconnect(address)
    await closed
  })

  for (const options of [
    { reconnectStop: 1 },
    { reconnectStop: 1, immediate: true },
    { reconnectInterval: -1 },
  ]) {
    it(`keeps its jobs after it has given up: ${JSON.stringify(options)}`, async () => {
      const worker = open(new Dealer({ reconnectInterval: 5, ...options }))
      let hasGivenUp = false
      worker.events.on('reconnectStop' in options ? 'close' : 'disconnect', () => {
        hasGivenUp = true
      })
      worker.connect(address)
      const connection = await serve(worker, 'DEALER', jobsOf(0))
      listener.close()
      connection.resetAndDestroy()
      await until(() => hasGivenUp && !worker.writable)
      assert.deepEqual(await work(worker, 50), jobsOf(0))
    })

    it(`can still send while it reads a backlog: ${JSON.stringify(options)}`, async () => {
      // If the worker gives up, its results keep the linger of that moment, so `closeAll` would set it too late
      const worker = open(new Dealer({ ...MARKS, sendHighWaterMark: 1000, linger: 0, ...options }))
      worker.connect(address)
      await serveAndReset(worker, 'DEALER', jobsOf(0))
      listener.close()
      const answered = await work(worker, 30, () => worker.send('result'))
      assert.deepEqual([...answered, ...(await work(worker, 20))], jobsOf(0))
    })
  }
})
