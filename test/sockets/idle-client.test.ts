import assert from 'node:assert/strict'
import { on, once } from 'node:events'
import { type AddressInfo, type Socket as Connection, connect, createServer } from 'node:net'
import {
  Authenticator,
  Context,
  Dealer,
  Pair,
  Pull,
  Push,
  poll,
  Reply,
  Request,
  Router,
  type Socket,
  Proxy as SocketProxy,
  zmsg,
  zpoller,
} from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { MECHANISMS } from '../security/authentication.ts'

const WAIT = { timeout: 30_000 }
const HEARTBEATS = { heartbeatInterval: 5, heartbeatTimeout: 60_000 }

let context: Context
let cleanups: (() => unknown)[]

function useAuthenticatedContext(): void {
  beforeEach(() => {
    context = new Context({ blocky: false })
    const authenticator = new Authenticator({ context })
    authenticator.use(() => ({ status: 200, userId: 'ada' }))
    cleanups = [() => context[Symbol.dispose](), () => authenticator.close()]
  })
  afterEach(() => {
    for (const each of cleanups.reverse()) each()
  })
}

function open<Type extends Socket>(Class: new (options: object) => Type, options: object = {}): Type {
  const socket = new Class({ context, linger: 0, ...options })
  cleanups.push(() => socket.close())
  return socket
}

/** Connects a client through a relay, and resolves when the server has replied to two of its heartbeats. */
async function connectAndIdle(client: Socket, server: Socket): Promise<void> {
  const { port } = new URL(await server.bind('tcp://127.0.0.1:*'))
  const relay = createServer().listen(0, '127.0.0.1')
  cleanups.push(() => relay.close())
  await once(relay, 'listening')
  const handshake = once(client.events as never, 'handshake')
  client.connect(`tcp://127.0.0.1:${(relay.address() as AddressInfo).port}`)
  const [inner] = (await once(relay, 'connection')) as [Connection]
  const outer = connect(Number(port), '127.0.0.1')
  for (const each of [inner, outer]) cleanups.push(each.on('error', () => {}).destroy.bind(each))
  inner.pipe(outer).pipe(inner)
  await handshake
  let replies = 0
  for await (const _ of on(outer, 'data')) if (++replies === 2) break
}

describePatched('a server with an idle client, with the patched library,', () => {
  useAuthenticatedContext()
  for (const mechanism of ['CURVE', 'PLAIN'] as const)
    for (const [Server, Client] of [
      [Pull, Push],
      [Dealer, Dealer],
      [Pair, Pair],
    ] as const)
      it(`is readable only with a message, as a ${Server.name} with ${mechanism}`, async () => {
        const options = MECHANISMS[mechanism]()
        const server = open<Pull | Dealer | Pair>(Server, { zapDomain: 'shop', ...options.server })
        const client = open<Push | Dealer | Pair>(Client, { ...HEARTBEATS, ...options.client })
        await connectAndIdle(client, server)
        assert.equal(server.readable, false)
        await client.send('order')
        assert.equal(String(await server.receive(WAIT)), 'order')
      })
})

/** Each broker forwards messages until the signal is aborted. None waits in a receive. */
const BROKERS: Record<string, (front: Router, back: Dealer, signal: AbortSignal) => Promise<unknown>> = {
  Proxy(front, back, signal) {
    const proxy = new SocketProxy(front, back)
    signal.addEventListener('abort', () => proxy.terminate())
    return proxy.run()
  },
  async 'poll and tryReceive'(front, back, signal) {
    signal.addEventListener('abort', () => [front.close(), back.close()])
    for await (const { socket } of poll([front, back])) {
      const message = socket.tryReceive()
      if (message) await (socket === front ? back : front).send(message)
    }
  },
  async 'zpoller and zmsg.recvNowait'(front, back, signal) {
    using poller = zpoller.new(front.handle, back.handle)
    for (; !signal.aborted; await new Promise(setImmediate)) {
      const ready = zpoller.wait(poller, 1)
      const message = ready && zmsg.recvNowait(ready)
      if (message) zmsg.send(message, ready === front.handle ? back.handle : front.handle)
    }
  },
}

describe('a broker with an idle CURVE worker', () => {
  useAuthenticatedContext()
  for (const [name, runBroker] of Object.entries(BROKERS))
    it(`serves a request, with ${name}`, async () => {
      const options = MECHANISMS.CURVE()
      const [front, back] = [open(Router), open(Dealer, { zapDomain: 'shop', ...options.server })]
      const worker = open(Reply, { ...HEARTBEATS, receiveHighWaterMark: 0, ...options.client })
      const client = open(Request)
      client.connect(await front.bind('tcp://127.0.0.1:*'))
      await connectAndIdle(worker, back)
      const controller = new AbortController()
      const running = runBroker(front, back, controller.signal)
      try {
        await client.send('request')
        await worker.send(`reply to ${await worker.receive(WAIT)}`)
        assert.equal(String(await client.receive(WAIT)), 'reply to request')
      } finally {
        controller.abort()
        await running
      }
    })
})
