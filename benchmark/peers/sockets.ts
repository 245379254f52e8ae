/**
 * The benchmark peer for the asynchronous sockets: `sockets.ts czmq|zeromq MODE …`.
 *
 *     pull SIZE PARTS ENDPOINT    prints the endpoint; reads counts from stdin
 *     push SIZE PARTS ENDPOINT    reads counts
 *     publish SIZE SUBSCRIBERS    prints the endpoint; reads counts
 *     reply ENDPOINT              prints the endpoint
 *     request SIZE ENDPOINT       reads counts
 *     dealers COUNT ENDPOINT      prints the seconds, and the bytes of memory per socket
 *     flood MS ENDPOINT           prints the endpoint, then the delays of the event loop
 */
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { check, serveTurns } from '../method/turns.ts'

const [library = '', mode = '', ...args] = process.argv.slice(2)
const { Context, context, Dealer, Pull, Push, Reply, Request, release, XPublisher }: typeof import('czmq') =
  await import(library)

if (process.env.SCHEDULING_POLICY) context.threadSchedulingPolicy = Number(process.env.SCHEDULING_POLICY)
const spinOptions = process.env.SPIN ? { spin: Number(process.env.SPIN) } : {}

const modes: Record<string, (...args: string[]) => Promise<void>> = {
  pull: (size, _parts, endpoint) => pull(Number(size), String(endpoint)),
  push: (size, parts, endpoint) => push(Number(size), Number(parts), String(endpoint)),
  publish: (size, subscribers) => publish(Number(size), Number(subscribers)),
  reply: (endpoint) => reply(String(endpoint)),
  request: (size, endpoint) => request(Number(size), String(endpoint)),
  dealers: (count, endpoint) => dealers(Number(count), String(endpoint)),
  flood: (duration, endpoint) => flood(Number(duration), String(endpoint)),
}
await modes[mode]?.(...args)

async function pull(size: number, endpoint: string): Promise<void> {
  const socket = new Pull()
  await socket.bind(endpoint)
  console.log(socket.lastEndpoint)
  const target = process.env.RECEIVE_INTO ? Buffer.alloc(size) : null
  await serveTurns((count) => (target ? receiveInto(socket, count, target) : iterate(socket, count, size)))
  socket.close()
}

async function iterate(socket: AsyncIterable<Buffer[]>, count: number, size: number): Promise<void> {
  let received = 0
  for await (const frames of socket) {
    check(frames[0]?.length, size)
    if (++received === count) break
  }
  check(received, count)
}

async function receiveInto(socket: InstanceType<typeof Pull>, count: number, target: Buffer): Promise<void> {
  for (let received = 0; received < count; received++) await socket.receiveInto(target)
}

async function push(size: number, parts: number, endpoint: string): Promise<void> {
  const socket = new Push()
  socket.connect(endpoint)
  // Filled, because unwritten memory maps to a single page of zeros, which is always in the CPU cache
  const data = Buffer.alloc(size, 'x')
  const message = parts === 1 ? data : Array.from({ length: parts }, () => data)
  const isFresh = Boolean(process.env.FRESH_BUFFERS)
  // zeromq.js has no such function, and sends from the caller's memory
  const isReleased = Boolean(process.env.RELEASE_BUFFERS) && release !== undefined
  await serveTurns(async (count) => {
    for (let sent = 0; sent < count; sent++) {
      const fresh = isFresh ? Buffer.from(data) : null
      await socket.send(fresh ?? message)
      if (fresh && isReleased) release(fresh)
    }
  })
  socket.close()
}

async function publish(size: number, subscribers: number): Promise<void> {
  const socket = new XPublisher({ sendHighWaterMark: 0, verbosity: 'allSubs' })
  await socket.bind('tcp://127.0.0.1:*')
  console.log(socket.lastEndpoint)
  for (let subscribed = 0; subscribed < subscribers; subscribed++) await socket.receive()
  const data = Buffer.alloc(size)
  await serveTurns(async (count) => {
    for (let sent = 0; sent < count; sent++) await socket.send(data)
  })
  socket.close()
}

async function reply(endpoint: string): Promise<void> {
  const socket = new Reply(spinOptions)
  await socket.bind(endpoint)
  console.log(socket.lastEndpoint)
  while (true) await socket.send(await socket.receive())
}

async function request(size: number, endpoint: string): Promise<void> {
  const socket = new Request(spinOptions)
  socket.connect(endpoint)
  const data = Buffer.alloc(size)
  await serveTurns(async (count) => {
    for (let done = 0; done < count; done++) {
      await socket.send(data)
      check((await socket.receive())[0]?.length, size)
    }
  })
  socket.close()
}

async function dealers(count: number, endpoint: string): Promise<void> {
  const context = new Context({ maxSockets: 20_000 })
  const before = process.memoryUsage().rss
  const start = performance.now()
  const sockets = Array.from({ length: count }, () => new Dealer({ context }))
  await Promise.all(
    sockets.map(async (socket) => {
      socket.connect(endpoint)
      await socket.send('hello')
      await socket.receive()
    }),
  )
  console.log((performance.now() - start) / 1000)
  console.log((process.memoryUsage().rss - before) / count)
  for (const socket of sockets) socket.close()
}

/**
 * Prints the median, 99th percentile and maximum of the delay in milliseconds, and the messages per second.
 */
async function flood(duration: number, endpoint: string): Promise<void> {
  const socket = new Pull()
  await socket.bind(endpoint)
  console.log(socket.lastEndpoint)
  await socket.receive()
  await receiveFor(socket, duration)
  const delays = monitorEventLoopDelay({ resolution: 1 })
  delays.enable()
  const rate = await receiveFor(socket, duration)
  delays.disable()
  const [median, p99, max] = [delays.percentile(50), delays.percentile(99), delays.max].map(
    (each) => each / 1e6,
  )
  console.log(JSON.stringify({ median, p99, max, rate }))
  socket.close()
}

/** Receives for `duration` milliseconds, and returns the messages per second. */
async function receiveFor(socket: AsyncIterable<unknown>, duration: number): Promise<number> {
  let received = 0
  const start = performance.now()
  for await (const _message of socket)
    if (++received % 1000 === 0 && performance.now() > start + duration) break
  return (1000 * received) / (performance.now() - start)
}
