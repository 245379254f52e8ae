import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mock } from 'node:test'
import { Certificate, Dealer, Router, context as shared } from 'czmq'
import { runCode } from '../../../../test/helpers/child.ts'
import { describePatched } from '../../../../test/helpers/patched.ts'
import { itIf } from '../../../../test/helpers/skip.ts'
import { until } from '../../../../test/helpers/until.ts'
import { CODES } from '../../src/common/errors.ts'
import { current, type DaemonOptions } from '../../src/index.ts'
import { splitJoined } from '../../src/protocol/joined.ts'
import { type Header, pack } from '../../src/protocol/messages.ts'
import { blockEventLoop } from '../helpers/block.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { hasDirectSockets } from '../helpers/transports.ts'

const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1)
const callLine = (id: number, method: string, ...args: unknown[]): string =>
  `CALL ${JSON.stringify({ id, interface: 'test.it', method, args })}\n`
const toReplyLine = ({ id, args }: Header): string => `OK {"id":${id},"code":0,"result":${args}}\n`

/** Joins lines into frames of the greatest allowed number. */
const toFrames = (lines: string[]): string[] =>
  range(Math.ceil(lines.length / 64)).map((number) => lines.slice((number - 1) * 64, number * 64).join(''))

/** Finds the greatest number of events in one event loop iteration. */
class IterationCounter {
  most = 0
  #current = 0

  count(): void {
    if (this.#current++ === 0)
      setImmediate(() => {
        this.#current = 0
      })
    this.most = Math.max(this.most, this.#current)
  }
}

/** One end of a connection, which speaks the wire format itself. */
class WirePeer {
  /** The headers of the received messages except PING, each with its command. */
  readonly received: Header[] = []
  joinedFrames = 0
  readonly socket: Dealer | Router
  #address: Buffer[] = []

  constructor(socket: Dealer | Router) {
    this.socket = socket
  }

  send(frames: (string | Uint8Array)[]): void {
    assert(this.socket.trySend([...this.#address, ...frames]))
  }

  #record(frames: Buffer[]): void {
    if (this.socket instanceof Router) this.#address = frames.splice(0, 1)
    const joined = frames.length === 1 ? splitJoined(frames[0] as Buffer) : null
    if (joined) this.joinedFrames++
    for (const [, command, header] of joined ?? [frames])
      if (String(command) !== 'PING')
        this.received.push({ command: String(command), ...JSON.parse(String(header)) })
  }

  async take(count: number): Promise<Header[]> {
    while (this.received.length < count) this.#record(await this.socket.receive())
    return this.received.splice(0, count)
  }

  /** Like {@link take}, but blocks the event loop meanwhile. */
  takeBlocking(count: number): Header[] {
    for (const deadline = Date.now() + 50_000; this.received.length < count; blockEventLoop(0.2)) {
      assert(Date.now() < deadline, `Only ${this.received.length} messages have arrived`)
      for (let frames = this.socket.tryReceive(); frames; frames = this.socket.tryReceive())
        this.#record(frames)
    }
    return this.received.splice(0, count)
  }
}

describe('joined messages', () => {
  const { also, context, daemon } = useFixtures()

  /** Starts a daemon, and opens a session with it. */
  async function greet(service: object, options: Partial<DaemonOptions>, hello: Header = { joined: true }) {
    const server = await daemon(options)
    server.provide('test.it', service)
    const peer = new WirePeer(also(new Dealer({ linger: 0 })))
    peer.socket.connect(server.address)
    peer.send(pack('HELLO', { version: '2.0', ...hello }))
    const [welcome] = await peer.take(1)
    return { server, peer, welcome }
  }

  /** Connects a client on libzmq to a peer that plays the daemon. */
  async function welcome(features: Header) {
    const router = also(new Router({ linger: 0 }))
    const peer = new WirePeer(router)
    const proxy = context({ context: shared }).connect<{ get(value: number): number }>(
      await router.bind('tcp://127.0.0.1:*'),
      'test.it',
    )
    const first = proxy.get(0)
    const [hello] = await peer.take(1)
    peer.send(pack('OK', { code: 0, session_id: hello?.session_id, boot: 'b', meta: {}, ...features }))
    peer.send(pack('OK', { id: (await peer.take(1))[0]?.id, code: 0, result: 0 }))
    await first
    return { peer, proxy }
  }

  itIf('direct sockets', hasDirectSockets)('are not offered by a daemon on direct sockets', async () => {
    assert.equal((await greet({ get: () => 1 }, {})).welcome?.joined, undefined)
  })

  describe('at a daemon on libzmq', () => {
    const options = { context: shared }

    it('let the event loop run as often as separate messages do', async () => {
      const seen: number[] = []
      const counter = new IterationCounter()
      const note = (id: number): void => {
        seen.push(id)
        counter.count()
      }
      const { peer } = await greet({ note }, options)
      for (const frame of toFrames(
        range(4000).map((id) => callLine(id, 'note', id).replace(/CALL \{"id":\d+,/, 'CAST {')),
      ))
        peer.send([frame])
      blockEventLoop(50)
      await until(() => seen.length === 4000)
      assert.deepEqual(seen, range(4000))
      assert(counter.most <= 1024, `${counter.most} calls in one iteration`)
    })

    it('are each checked, and subject to the rules', async () => {
      const rules = [{ deny: 'call', names: ['test.it.secret'] }, { allow: 'call' }] as const
      const { peer } = await greet({ open: () => 1, secret: () => 2 }, { ...options, rules })
      peer.send([`${callLine(1, 'open')}${callLine(2, 'secret')}CALL {"id":3,\n${callLine(4, 'open')}`])
      const codes = new Map((await peer.take(4)).map(({ id = 3, code }) => [id, code]))
      assert.deepEqual(
        range(4).map((id) => codes.get(id)),
        [0, CODES.ACCESS_DENIED, CODES.BAD_REQUEST, 0],
      )
    })

    it('each count for maxInFlight, and can be cancelled', async () => {
      const signals: AbortSignal[] = []
      const wait = () => {
        signals.push(current().signal)
        return once(current().signal, 'abort')
      }
      const { peer } = await greet({ wait }, { ...options, maxInFlight: 3 })
      peer.send([
        range(4)
          .map((id) => callLine(id, 'wait'))
          .join(''),
      ])
      assert.partialDeepStrictEqual(await peer.take(1), [{ id: 4, code: CODES.BUSY }])

      peer.send(['CANCEL {"id":1}\nCANCEL {"id":3}\n'])
      await until(() => signals[2]?.aborted === true)
      assert.deepEqual(
        signals.map((each) => each.aborted),
        [true, false, true],
      )
      peer.send(['BYE {}\n'])
      await until(() => signals[1]?.aborted === true)
    })

    it('are all refused if their frame is malformed, and the session continues', async () => {
      const seen: unknown[] = []
      const { server, peer } = await greet({ note: (value: unknown) => seen.push(value) }, options)
      for (const rest of ['CALL {}', 'HELLO {"version":"2.0"}\n', 'CALL\n']) {
        peer.send([callLine(1, 'note', 'refused') + rest])
        const error = 'The frame of joined messages is malformed'
        assert.deepEqual(await peer.take(1), [{ command: 'FAIL', code: CODES.BAD_REQUEST, error }])
      }
      peer.send([callLine(2, 'note', 'accepted')])
      await peer.take(1)
      assert.deepEqual([seen, server.statistics.malformed], [['accepted'], 3])
    })
  })

  describePatched('on libzmq', () => {
    // Otherwise, on a busy machine, each message could follow a pause
    beforeEach(() => mock.method(performance, 'now', () => 1))
    afterEach(() => mock.restoreAll())

    const calls = range(30).map((id) => callLine(id, 'echo', id))

    for (const joined of [true, undefined]) {
      it(`are ${joined ? 'sent to a client that asks' : 'not sent to a client that does not ask'} for them`, async () => {
        const { peer, welcome } = await greet({ echo: (id: number) => id }, { context: shared }, { joined })
        peer.send([calls.join('')])
        const results = (await peer.take(30)).map(({ result }) => result)
        assert.deepEqual(
          [results, welcome?.joined, peer.joinedFrames > 0],
          [range(30), joined, joined === true],
        )
      })

      it(`are ${joined ? 'sent to a daemon that accepts' : 'not sent to a daemon that does not accept'} them`, async () => {
        const { peer, proxy } = await welcome({ joined })
        const results = Promise.all(range(30).map((each) => proxy.get(each)))
        const headers = await peer.take(30)
        peer.send([headers.map(toReplyLine).join('')])
        assert.deepEqual([await results, peer.joinedFrames > 0], [range(30), joined === true])
      })
    }

    it('all reach a client before the end of their connection, while its event loop runs', async () => {
      const { peer, proxy } = await welcome({ joined: true })
      const counter = new IterationCounter()
      const results = Promise.all(range(4000).map((each) => proxy.get(each).finally(() => counter.count())))
      for (const frame of toFrames((await peer.take(4000)).map(toReplyLine))) peer.send([frame])
      peer.socket.linger = 60_000
      peer.socket.close()
      blockEventLoop(50)
      assert.deepEqual(await results, range(4000))
      assert(counter.most <= 1024, `${counter.most} replies in one iteration`)
    })

    it('do not include a lone call or reply', async () => {
      const client = await welcome({ joined: true })
      const server = await greet({ echo: (id: number) => id }, { context: shared })
      for (const id of range(5)) {
        const result = client.proxy.get(id)
        client.peer.send(pack('OK', { id: (await client.peer.take(1))[0]?.id, code: 0 }))
        await result
        server.peer.send([callLine(id, 'echo', id)])
        await server.peer.take(1)
      }
      assert.deepEqual([client.peer.joinedFrames, server.peer.joinedFrames], [0, 0])
    })

    it('arrive while their caller computes', async () => {
      const { peer, proxy } = await welcome({ joined: true })
      for (const _ of range(10)) {
        const results = Promise.all(range(3).map((each) => proxy.get(each)))
        peer.send([peer.takeBlocking(3).map(toReplyLine).join('')])
        assert.deepEqual(await results, range(3))
      }
    })

    it('arrive while a later method computes', async () => {
      const begun = Promise.withResolvers<void>()
      const compute = (): number => {
        begun.resolve()
        return peer.takeBlocking(30).length
      }
      const { peer } = await greet({ echo: (id: number) => id, compute }, { context: shared })
      peer.send([calls.join('') + callLine(31, 'compute')])
      await begun.promise
      assert.equal((await peer.take(1))[0]?.result, 30)
    })

    it('keep their order among calls with attachments, over CURVE', async () => {
      const certificate = Certificate.generate()
      const server = await daemon({ certificate })
      const seen: number[] = []
      server.provide('test.it', { note: (id: number, _bytes?: Buffer) => seen.push(id) })
      const proxy = context().connect<{ note(id: number, bytes?: Buffer): number }>(
        `${server.address}#${certificate.publicKey}`,
        'test.it',
      )
      await proxy.note(1)
      const ids = range(1000).slice(1)
      const counts = await Promise.all(
        ids.map((id) => (id % 97 ? proxy.note(id) : proxy.note(id, Buffer.alloc(9)))),
      )
      assert.deepEqual([counts, seen], [ids, range(1000)])
    })

    it('are delivered when their process exits', async () => {
      const address = Promise.withResolvers<string>()
      const outcome = runCode(
        `import { Daemon } from '@czmq/remote'
        import { context } from 'czmq'
        const daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*', context })
        daemon.provide('test.it', { echo: (id) => id, exit: () => process.exit() })
        console.log(daemon.address)`,
        { onOutput: (stdout) => address.resolve(stdout.trim()) },
      )
      const peer = new WirePeer(also(new Dealer({ linger: 0 })))
      peer.socket.connect(await address.promise)
      peer.send(pack('HELLO', { version: '2.0', joined: true }))
      await peer.take(1)

      peer.send([calls.join('') + callLine(31, 'exit')])
      assert.deepEqual(
        (await peer.take(30)).map(({ result }) => result),
        range(30),
      )
      assert.partialDeepStrictEqual(await outcome, { code: 0, stderr: '' })
    })
  })
})
