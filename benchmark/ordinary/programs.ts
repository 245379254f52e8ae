// The client and server programs from which the rows of the ordinary benchmark are built.

import { AsyncLocalStorage } from 'node:async_hooks'
import { setImmediate } from 'node:timers/promises'
import type * as Czmq from 'czmq'
import type { Plan } from '../method/compare.ts'
import { check } from '../method/turns.ts'
import { CURVE_OPTIONS } from '../peers/curve-keys.ts'

/** czmq or zeromq.js. The programs use the API that both have, unless they check `isCzmq`. */
export type Library = typeof Czmq & {
  readonly isCzmq: boolean
  readonly loadV5: () => typeof import('czmq/v5-compat')
}

/** One row of the table: the same work for each library, in two processes. */
export interface Row extends Plan {
  /** The number of messages in one step of the client. */
  readonly count: number
  /** Whether a step is complete only when the server has called `done`. */
  readonly waitsForServer?: boolean
  /** Starts the server, and resolves to its endpoint. */
  readonly server: (zmq: Library, done: () => void) => Promise<string>
  /** Connects the client, and returns the function that runs one step. */
  readonly client: (zmq: Library, endpoint: string) => () => Promise<void>
}

type Message = Czmq.MessageLike | Czmq.MessageLike[]

/** Socket options for each end. */
interface EndOptions {
  server?: object
  client?: (zmq: Library) => object
  /** The address to bind, instead of a TCP port. */
  address?: () => string
}

interface PipelineOptions extends EndOptions {
  read?: (frames: Buffer[]) => unknown
  sendAll?: (zmq: Library, push: Czmq.Push, count: number) => Promise<void>
  hasProxy?: boolean
}

interface RequestOptions extends EndOptions {
  call?: (zmq: Library, socket: Czmq.Request) => Promise<unknown>
  hasSocketPerRequest?: boolean
  /** Called before each reply. */
  work?: () => void
}

export const TIMEOUT_MS = 5000
export const WITH_CURVE = { server: CURVE_OPTIONS.server, client: () => CURVE_OPTIONS.client }
const SUBSCRIBER_COUNT = 100
/** Keeps running proxies referenced, because zeromq.js would let them be garbage-collected. */
const runningProxies: unknown[] = []

/** Returns an object of about 100 bytes of JSON. */
export function createOrder(id: number): object {
  const items = [
    { sku: 'a-17', count: 2 },
    { sku: 'b-4', count: 1 },
  ]
  return { id, user: 'ada', items, note: 'ring twice' }
}

/** PUSH to PULL, in one direction. */
export function pipeline(count: number, create: (id: number) => Message, options: PipelineOptions = {}): Row {
  const { read, sendAll, hasProxy } = options
  async function receiveAll(pull: Czmq.Pull, done: () => void): Promise<void> {
    let received = 0
    for await (const frames of pull) {
      read?.(frames)
      if (++received % count === 0) done()
    }
  }
  return {
    count,
    warmUp: 3 * count,
    waitsForServer: true,
    async server(zmq, done) {
      const pull = new zmq.Pull(options.server)
      const endpoint = await bind(pull, options.address?.())
      void receiveAll(pull, done)
      if (!hasProxy) return endpoint
      const back = new zmq.Push()
      pull.connect(await bind(back))
      return startProxy(zmq, new zmq.Pull(), back)
    },
    client(zmq, endpoint) {
      const push = connect(new zmq.Push(options.client?.(zmq)), endpoint)
      if (sendAll) return () => sendAll(zmq, push, count)
      return async () => {
        for (let id = 0; id < count; id++) await push.send(create(id))
      }
    },
  }
}

/** Sends one request, and waits for its reply. */
export async function request(_: Library, socket: Czmq.Request): Promise<void> {
  const text = 'what time is it?'
  await socket.send(text)
  check((await socket.receive())[0]?.length, text.length)
}

/** REQ to REP, one request at a time. */
export function requests(options: RequestOptions = {}): Row {
  const { call = request, hasSocketPerRequest } = options
  const count = 5
  return {
    count,
    ...(hasSocketPerRequest && { warmUp: 500 }),
    server: (zmq) => startEcho(new zmq.Reply(options.server), options),
    client(zmq, endpoint) {
      const open = () => connect(new zmq.Request({ linger: 0, ...options.client?.(zmq) }), endpoint)
      const reused = hasSocketPerRequest ? null : open()
      return async () => {
        for (let index = 0; index < count; index++) {
          const socket = reused ?? open()
          await call(zmq, socket)
          if (!reused) socket.close()
        }
      }
    },
  }
}

/** DEALER to ROUTER, with three frames and `inFlight` unanswered requests. */
export function dealer(count: number, inFlight: number, { hasProxy = false } = {}): Row {
  return {
    count,
    async server(zmq) {
      const endpoint = await startEcho(new zmq.Router())
      return hasProxy ? startProxy(zmq, new zmq.Router(), connect(new zmq.Dealer(), endpoint)) : endpoint
    },
    client(zmq, endpoint) {
      const socket = connect(new zmq.Dealer(), endpoint)
      const send = (id: number) => socket.send(['', String(id), JSON.stringify(createOrder(id))])
      return async () => {
        for (let id = 0; id < inFlight; id++) await send(id)
        for (let id = inFlight; id < count + inFlight; id++) {
          const order = JSON.parse(String((await socket.receive())[2])) as { id: number }
          check(order.id, id - inFlight)
          if (id < count) await send(id)
        }
      }
    },
  }
}

/** A publisher sends `burst` messages, and continues when all subscribers have received them. */
export function publishing(count: number, burst: number): Row {
  return {
    count,
    // A short warm-up is enough, because each message is received a hundred times
    warmUp: 500,
    async server(zmq) {
      const [publisher, control] = [new zmq.XPublisher({ verbosity: 'allSubs' }), new zmq.Pull()]
      const endpoints = `${await bind(publisher)} ${await bind(control)}`
      void publishOnRequest(publisher, control, burst)
      return endpoints
    },
    client(zmq, endpoints) {
      const [data = '', control = ''] = endpoints.split(' ')
      const requester = connect(new zmq.Push(), control)
      let missing = 0
      let complete = (): void => undefined
      async function receiveAll(subscriber: Czmq.Subscriber): Promise<void> {
        subscriber.subscribe('prices')
        for await (const [, text] of subscriber) if (String(text) && --missing === 0) complete()
      }
      for (let index = 0; index < SUBSCRIBER_COUNT; index++)
        void receiveAll(connect(new zmq.Subscriber(), data))
      return async () => {
        for (let sent = 0; sent < count; sent += burst) {
          missing = SUBSCRIBER_COUNT * burst
          await Promise.all([new Promise<void>((resolve) => (complete = resolve)), requester.send('more')])
        }
      }
    },
  }
}

async function publishOnRequest(
  publisher: Czmq.XPublisher,
  control: Czmq.Pull,
  burst: number,
): Promise<void> {
  for (let index = 0; index < SUBSCRIBER_COUNT; index++) await publisher.receive()
  for await (const _ of control)
    for (let id = 0; id < burst; id++) await publisher.send(['prices', `{"id":${id},"price":17.5}`])
}

/** Creates, connects and closes sockets, and sends nothing. */
export function connectAndClose(): Row {
  const count = 20
  return {
    count,
    warmUp: 5000,
    server: (zmq) => startEcho(new zmq.Router()),
    client(zmq, endpoint) {
      // libzmq frees a closed socket in the background, and may fall behind
      const context = new zmq.Context({ maxSockets: 10_000 })
      return async () => {
        for (let index = 0; index < count; index++) {
          connect(new zmq.Dealer({ linger: 0, context }), endpoint).close()
          await setImmediate()
        }
      }
    },
  }
}

/** Runs both ends of a row inside an `AsyncLocalStorage`, which enables promise hooks. */
export function withStorage(row: Row): Row {
  return {
    ...row,
    server: (...args) => new AsyncLocalStorage().run({ id: 1 }, row.server, ...args),
    client: (...args) => new AsyncLocalStorage().run({ id: 1 }, row.client, ...args),
  }
}

async function bind(socket: Czmq.Socket, address = 'tcp://127.0.0.1:*'): Promise<string> {
  await socket.bind(address)
  return String(socket.lastEndpoint)
}

/** Connects a socket, and returns it. */
export function connect<S extends Czmq.Socket>(socket: S, endpoint: string): S {
  socket.connect(endpoint)
  return socket
}

/** Starts a server that returns each request, and resolves to its endpoint. */
export async function startEcho(
  socket: Czmq.Reply | Czmq.Router,
  { address, work }: RequestOptions = {},
): Promise<string> {
  const endpoint = await bind(socket, address?.())
  void (async () => {
    for await (const frames of socket) {
      work?.()
      await socket.send(frames)
    }
  })()
  return endpoint
}

async function startProxy(zmq: Library, front: Czmq.Socket, back: Czmq.Socket): Promise<string> {
  const endpoint = await bind(front)
  const proxy = new zmq.Proxy(front, back)
  runningProxies.push(proxy)
  void proxy.run()
  return endpoint
}
