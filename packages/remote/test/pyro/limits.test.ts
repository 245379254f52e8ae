import assert from 'node:assert/strict'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { mock } from 'node:test'
import { until } from '../../../../test/helpers/until.ts'
import { Nameserver } from '../../src/index.ts'
import { GatewaySession, type SharedSessionState } from '../../src/pyro/gateway-session.ts'
import { MESSAGE_TYPE, MessageReader, pack } from '../../src/pyro/message.ts'
import type { Access } from '../../src/pyro/serving/access.ts'
import { MemoryBudget } from '../../src/pyro/serving/memory.ts'
import { Peer } from '../../src/pyro/serving/peer.ts'
import { References } from '../../src/pyro/serving/references.ts'
import { createLocalTarget } from '../../src/pyro/serving/target.ts'
import { SERIALIZERS } from '../../src/pyro/values/serializers.ts'
import { PyroGateway, type PyroGatewayOptions } from '../../src/pyro.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { describeWithPyro, sharedPython } from './python.ts'

const message = (type: number, data: string): Buffer =>
  pack({ type, serializer: 1, flags: 0, sequence: 0 }, data)
const handshake = (object: string): Buffer =>
  message(MESSAGE_TYPE.CONNECT, `{'handshake':'hello','object':'${object}'}`)

describeWithPyro('a PyroGateway at its limits', () => {
  const { also, daemon, context } = useFixtures()
  const python = sharedPython()
  const expect = (code: string, expected: string | RegExp): Promise<void> => python().expect(code, expected)
  const kept: unknown[] = []
  let gate = Promise.withResolvers<void>()

  /** Starts a gateway, and defines `uri`, `port` and the proxy `desk` in Python. */
  async function start(options: Partial<PyroGatewayOptions> = {}): Promise<PyroGateway> {
    const { address: nameserver } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const service = await daemon({ nameserver })
    kept.length = 0
    gate = Promise.withResolvers<void>()
    service.provide('desk', {
      size: (value: string) => value.length,
      hold: async (value: unknown) => kept.push(value) && gate.promise,
      tell: (listener: (n: number) => unknown) => listener(kept.push(listener)),
      tellFirst: () => (kept[0] as (n: number) => unknown)(0),
      *items() {
        yield 1
      },
    })
    await service.registered
    const gateway = also(await PyroGateway.start({ context: context({ nameserver }), grace: 0, ...options }))
    await python().run(`uri, port = '${gateway.uri('desk')}', ${gateway.port}; desk = proxy(uri)`)
    return gateway
  }

  /** Connects, sends `parts`, and resolves to the socket after the first reply. */
  async function connectAndSend({ port }: PyroGateway, ...parts: Buffer[]): Promise<Socket> {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined)
    also({ close: () => socket.destroy() })
    socket.write(Buffer.concat(parts))
    await once(socket, 'data')
    return socket
  }

  afterEach(() => python().run('api.config.reset()'))

  it('rejects a large call while partly received calls use up the memory budget', async () => {
    const gateway = await start({ maxMessageSize: 100_000 })
    const begun = message(MESSAGE_TYPE.CALL, ' '.repeat(100_000)).subarray(0, 100)
    const sockets = await Promise.all(
      Array.from({ length: 16 }, () => connectAndSend(gateway, handshake('desk'), begun)),
    )
    await expect("desk.size('x' * 90_000)", /^DaemonError: There is no memory.* 1600000 bytes/)
    await expect("desk.size('x' * 60_000)", '60000')
    await expect(
      "desk._pyroInvoke('size', ['x' * 90_000], {}, flags=4); desk.size('')",
      /^ConnectionClosedError/,
    )
    sockets[0]?.destroy()
    await until(async () => (await python().run("desk.size('x' * 90_000)")) === '90000')
    await expect("[desk.size('x' * 90_000) for _ in range(20)][-1]", '90000')
  })

  it('closes a connection that stalls in the middle of a large call', async () => {
    const gateway = await start()
    const accepted: Socket[] = []
    const note = (message: unknown): void => void accepted.push((message as { socket: Socket }).socket)
    subscribe('net.server.socket', note)
    also({ close: () => unsubscribe('net.server.socket', note) })
    const begun = message(MESSAGE_TYPE.CALL, ' '.repeat(100_000)).subarray(0, 100)
    const socket = await connectAndSend(gateway, handshake('desk'), begun)
    await until(() => accepted.some(({ timeout }) => timeout === 30_000))
    for (const each of accepted) if (each.timeout) each.setTimeout(1)
    await until(() => socket.destroyed)
  })

  it('counts the decoded and decompressed arguments of a running call towards the memory budget', async () => {
    await start({ maxMessageSize: 200_000 })
    await python().run(`api.config.COMPRESSION = True; api.config.SERIALIZER = 'msgpack'
holder = threading.Thread(target=lambda: proxy(uri).hold([[]] * 60_000)); holder.start()`)
    await until(() => kept.length === 1)
    await expect("desk.size('x' * 90_000)", /^DaemonError: There is no memory/)
    gate.resolve()
    await expect("holder.join(); desk.size('x' * 90_000)", '90000')
  })

  it('rejects calls above 64 KiB from a caller without the gateway key', async () => {
    await start({ key: 'a key of some length' })
    for (const each of ["'x' * 70_000", '[[]] * 2000'])
      await expect(`api.locate_ns('127.0.0.1', port).lookup(${each})`, /^MessageTooLargeError.*65536 bytes/)
  })

  it('closes the oldest of 1,000 unauthenticated connections to accept a new caller', async () => {
    const key = 'a key of some length'
    const gateway = await start({ key, maxConnections: 1 })
    const sockets: Socket[] = []
    while (sockets.length < 1000) sockets.push(await connectAndSend(gateway, handshake('Pyro.NameServer')))
    await expect(`proxy(uri, {'key': '${key}'}).size('ab')`, '2')
    await until(() => sockets[0]?.destroyed === true)
    assert.equal(sockets.filter((each) => each.destroyed).length, 1)
  })

  it('refuses the 101st connection until an earlier connection closes', async () => {
    const gateway = await start()
    const sockets = await Promise.all(
      Array.from({ length: 100 }, () => connectAndSend(gateway, handshake('Pyro.NameServer'))),
    )
    await expect("desk.size('')", /no free workers: the limit is 100 connections/)
    sockets[0]?.destroy()
    await until(async () => (await python().run("desk.size('')")) === '0')
  })

  it('refuses the 101st stream of a connection until an earlier stream ends', async () => {
    await start()
    await expect(
      'streams = [desk.items() for _ in range(100)]; desk.items()',
      /^DaemonError.*100 open streams/,
    )
    await expect(
      'other = proxy(uri); list(other.items()), list(streams[0]), list(desk.items())',
      '([1], [1], [1])',
    )
  })

  it('does not exhaust the threads of a Python daemon, however many callbacks a service keeps', async () => {
    await start()
    await expect(
      `api.config.THREADPOOL_SIZE = 30; own = started(api.Daemon('127.0.0.1')); listeners = [Listener() for _ in range(60)]
for each in listeners: own.register(each); desk.tell(each)
len(notes), desk.tellFirst()`,
      '(60, 0)',
    )
  })
})

describe("the limits of Pyro's sessions and connections", () => {
  const { also, context } = useFixtures()
  const caller = { isRemote: false, location: { host: '127.0.0.1', port: 1 } }
  const greeting = { ...caller, object: 'any', handshake: null, serializer: SERIALIZERS.serpent }
  const open: Access['open'] = async () => createLocalTarget('any', {}, new Map())

  function newSessions(): SharedSessionState {
    const tables = {
      references: new Map(),
      all: new Set<GatewaySession>(),
      lingering: new Set<GatewaySession>(),
    }
    const sessions = { context: context(), maxMessageSize: 1, tls: undefined, ...tables }
    also({ close: () => Promise.all([...sessions.all].map((each) => each.close())) })
    return sessions
  }

  it('a session keeps only its latest 10,000 references', () => {
    const [index, released] = [new Map(), [] as object[]]
    const references = new References(index, null, (each) => released.push(each))
    for (let each = 0; each <= 10_000; each++) references.export({ each }, caller.location)
    assert.deepEqual([index.size, released], [10_000, [{ each: 0 }]])
  })

  it('a reference that is sent again counts as the newest', () => {
    const released: object[] = []
    const references = new References(new Map(), null, (each) => released.push(each))
    const values = Array.from({ length: 10_000 }, (_, each) => ({ each }))
    for (const each of [...values, ...values.slice(0, 1), {}]) references.export(each, caller.location)
    assert.deepEqual(released, [{ each: 1 }])
  })

  it('a session keeps its references for 30 s after its last connection closes', () => {
    const sessions = newSessions()
    const session = new GatewaySession(sessions, greeting)
    mock.timers.enable({ apis: ['setTimeout'] })
    try {
      for (const count of [1, 2]) {
        const access = session.attach(caller, open)
        access.exporter?.({})
        mock.timers.tick(60_000)
        access.release?.()
        mock.timers.tick(29_999)
        assert.equal(sessions.references.size, count)
      }
      mock.timers.tick(1)
      assert.equal(sessions.references.size, 0)
    } finally {
      mock.timers.reset()
    }
  })

  it('at most 1,000 idle sessions keep their references, and the oldest session is ended first', async () => {
    const sessions = newSessions()
    for (let each = 0; each <= 1000; each++) {
      const access = new GatewaySession(sessions, greeting).attach(caller, open)
      access.exporter?.({ each })
      access.release?.()
    }
    await until(() => sessions.all.size === 1000)
    assert.deepEqual([...sessions.references.values()][0]?.value, { each: 1 })
  })

  it('a connection pauses reading while it handles a message, then replies to all queued messages', async () => {
    const server = also(createServer().listen(0, '127.0.0.1'))
    await once(server, 'listening')
    const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
    const [socket] = (await once(server, 'connection')) as [Socket]
    const gate = Promise.withResolvers<void>()
    const admit = (): Access => ({ open: () => gate.promise.then(open) })
    const limits = { timeout: 1, maxMessageSize: 10_000, budget: new MemoryBudget(1), streams: new Map() }
    const peer = new Peer(socket, { ...limits, caller, admit })
    for (const each of [peer, client]) also({ close: () => each.destroy() })
    client.write(
      Buffer.concat([
        handshake('any'),
        ...new Array(1000).fill(message(MESSAGE_TYPE.PING, ' '.repeat(2000))),
      ]),
    )
    await once(socket, 'pause')
    assert(socket.bytesRead < 300_000, `${socket.bytesRead} bytes were read`)
    const reader = new MessageReader(() => undefined)
    let replies = 0
    client.on('data', (chunk: Buffer) => {
      for (reader.push(chunk); reader.next();) replies++
    })
    gate.resolve()
    await until(() => replies === 1001)
  })
})
