import assert from 'node:assert/strict'
import { AsyncLocalStorage } from 'node:async_hooks'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { mock } from 'node:test'
import {
  curveKeyPair,
  Dealer,
  type Event,
  Publisher,
  Pull,
  Push,
  type Socket,
  Subscriber,
  XSubscriber,
  zctx,
  zmq,
  zsock,
  zsocket,
} from '../../src/index.ts'
import { hasLongTopicBug } from '../../src/raw/io/libzmq-build.ts'
import { runCode } from '../helpers/child.ts'
import { isPatched } from '../helpers/patched.ts'
import { itIf } from '../helpers/skip.ts'

/** Gives libzmq's threads time, within one event loop iteration. */
function block(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30)
}

async function typesUntil(socket: Socket, last: Event['type']): Promise<string[]> {
  const types: string[] = []
  while (types.at(-1) !== last) types.push((await socket.events.receive({ timeout: 10_000 })).type)
  return types
}

describe('compatibility with zeromq.js', () => {
  describe('options', () => {
    it('accept bytes for strings, and keys as Z85 or bytes', () => {
      const { publicKey } = curveKeyPair()
      using socket = new Push({ zapDomain: Buffer.from('büro'), plainUsername: Uint8Array.of(97) })
      assert.deepEqual([socket.zapDomain, socket.plainUsername], ['büro', 'a'])
      for (const key of [Buffer.from(publicKey), Buffer.from(`${publicKey}\r\n`), zmq.z85Decode(publicKey)]) {
        using client = new Push({ curveServerKey: key })
        assert.equal(client.curveServerKey, publicKey)
      }
    })

    it('refuse bytes that are not text, or not a key', () => {
      const invalid = { code: 'ERR_INVALID_ARG_VALUE' }
      assert.throws(() => new Push({ zapDomain: Uint8Array.of(0xff) }), invalid)
      assert.throws(() => new Push({ plainPassword: Buffer.from('a\0b') }), invalid)
      assert.throws(() => new Push({ curveSecretKey: Buffer.alloc(33, 65) }), invalid)
    })
  })

  describe('a host name', () => {
    const resolvesNames = zmq.version().patch >= 5

    it('can be bound and unbound, with and without blocking', async () => {
      using socket = new Pull()
      const endpoint = await socket.bind('tcp://localhost:*')
      assert.match(endpoint, /^tcp:\/\/127\.0\.0\.1:\d+$/)
      await socket.unbind(endpoint)
      const named = endpoint.replace('127.0.0.1', 'localhost')
      if (!resolvesNames)
        return assert.throws(() => socket.bindSync(named), {
          code: 'ENODEV',
          message: /only the asynchronous bind/,
        })
      assert.equal(socket.bindSync(named), endpoint)
      await socket.unbind(named)
    })

    itIf('libzmq 4.3.5', resolvesNames)('can be bound by the namespaces', () => {
      using context = zctx.new()
      using socket = zsock.new(zmq.PULL)
      assert.ok(zsock.bind(socket, 'tcp://localhost:*') > 0)
      assert.ok(zsocket.bind(zsocket.new(context, zmq.PULL), 'tcp://localhost:*') > 0)
    })

    it('fails with ENODEV if it is not known', async () => {
      using socket = new Pull()
      await assert.rejects(socket.bind('tcp://no..such:*'), { code: 'ENODEV', address: 'tcp://no..such:*' })
    })
  })

  describe('events first accessed in the same event loop iteration as bind() or connect()', () => {
    it('include connect and accept, but not a bind that has already resolved', async () => {
      using server = new Pull()
      using client = new Push({ linger: 0 })
      client.connect(await server.bind('tcp://127.0.0.1:*'))
      block()
      const [ofClient, ofServer] = await Promise.all([
        typesUntil(client, 'handshake'),
        typesUntil(server, 'handshake'),
      ])
      assert.deepEqual(
        [ofClient.slice(-2), ofServer],
        [
          ['connect', 'handshake'],
          ['accept', 'handshake'],
        ],
      )
    })

    it('include a bind that has not resolved', async () => {
      using server = new Pull()
      const [, types] = await Promise.all([server.bind('tcp://127.0.0.1:*'), typesUntil(server, 'bind')])
      assert.deepEqual(types, ['bind'])
    })
  })

  it('events first accessed in a later event loop iteration include no earlier event', async () => {
    using server = new Pull()
    await server.bind('tcp://127.0.0.1:*')
    await new Promise(setImmediate)
    const { events } = server
    const address = await server.bind('tcp://127.0.0.1:*')
    assert.deepEqual(await events.receive(), { type: 'bind', address })
  })

  describe('callbacks run in the async context of their caller', () => {
    const store = new AsyncLocalStorage<string>()

    it('for consume', async () => {
      using receiver = new Pull()
      using sender = new Push({ linger: 0 })
      sender.connect(await receiver.bind('tcp://127.0.0.1:*'))
      await Promise.all([store.run('ada', () => receiver.receive()), sender.send('first')])
      const seen = new Promise((resolve) => {
        void store.run('bob', () => receiver.consume(() => resolve(store.getStore())))
      })
      setImmediate(() => sender.trySend('second'))
      assert.equal(await seen, 'bob')
    })

    it('for each event listener', async () => {
      using socket = new Pull()
      const seen = ['ada', 'bob'].map((name) =>
        store.run(
          name,
          () => new Promise((resolve) => socket.events.once('bind', () => resolve(store.getStore()))),
        ),
      )
      await socket.bind('tcp://127.0.0.1:*')
      assert.deepEqual(await Promise.all(seen), ['ada', 'bob'])
      socket.events.close()
    })
  })

  it('fake timers do not stall messages, timeouts or rebinding', async () => {
    using receiver = new Pull()
    using sender = new Push({ linger: 0 })
    mock.timers.enable()
    try {
      const endpoint = await receiver.bind('tcp://127.0.0.1:*')
      await receiver.unbind(endpoint)
      sender.connect(await receiver.bind(endpoint))
      for (let count = 0; count < 900; count++) await sender.send('x')
      for (let count = 0; count < 900; count++) await receiver.receive()
      await assert.rejects(receiver.receive({ timeout: 5 }), { code: 'EAGAIN' })
    } finally {
      mock.timers.reset()
    }
  })

  it('a closed socket releases its context before the event loop iteration ends', async () => {
    const program = `
      import { Context, Dealer } from '$src/index.ts'
      function use() {
        const socket = new Dealer({ context: new Context(), linger: 0 })
        socket.connect(process.env.CZMQ_TEST_ABSENT)
        socket.close()
        return new WeakRef(socket.context)
      }
      let context
      // The immediate of the socket runs one iteration after these two
      setImmediate(() => (context = use()))
      setImmediate(() => console.log((gc(), context.deref() === undefined)))`
    assert.equal((await runCode(program, { execArgv: ['--expose-gc'] })).stdout, 'true\n')
  })

  it('a topic of 246 to 255 bytes is delivered, or refused with ENOTSUP if libzmq would lose it', async () => {
    using publisher = new Publisher({ linger: 0 })
    using subscriber = new Subscriber({ linger: 0 })
    using raw = new XSubscriber()
    const topics = [246, 255, 245, 256].map((size) => String(size).padEnd(size, '.'))
    for (const topic of hasLongTopicBug() ? topics.splice(0, 2) : []) {
      assert.throws(() => subscriber.subscribe('short', topic), { code: 'ENOTSUP' })
      assert.throws(() => raw.trySend(`\x01${topic}`), { code: 'ENOTSUP' })
    }
    subscriber.subscribe(...topics)
    subscriber.connect(await publisher.bind('tcp://127.0.0.1:*'))
    const missing = new Set(topics)
    const timer = setInterval(() => void publisher.sendMany(missing), 5)
    try {
      while (missing.size > 0) missing.delete(String(await subscriber.receive({ timeout: 10_000 })))
    } finally {
      clearInterval(timer)
    }
  })

  it('a SOCKS proxy that drops the connection does not abort the process', async () => {
    const proxy = createServer((connection) => connection.destroy()).listen(0, '127.0.0.1')
    await once(proxy, 'listening')
    const { port } = proxy.address() as { port: number }
    using socket = new Dealer({ linger: 0, socksProxy: `127.0.0.1:${port}`, reconnectInterval: 60_000 })
    const connect = (): void => socket.connect(`tcp://127.0.0.1:${port}`)
    if (isPatched) {
      connect()
      await typesUntil(socket, 'connect:retry')
    } else
      assert.throws(connect, { code: 'ENOTSUP', message: /unset CZMQ_LIBRARY to use the patched libzmq/ })
    proxy.close()
  })
})
