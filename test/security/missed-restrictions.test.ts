import assert from 'node:assert/strict'
import { connect } from 'node:net'
import {
  Authenticator,
  C,
  Context,
  curveServer,
  Datagram,
  Dish,
  Radio,
  Reply,
  Stream,
  zauth,
  zctx,
  zgossip,
  zmq,
  zsocket,
} from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { ada, assertGreeted, greet, guest, Scene, service, statusAt } from './scene.ts'

const ANY = 'tcp://127.0.0.1:*'
const ZAP = 'inproc://zeromq.zap.01'
const SECRET_KEY = service.secretKey ?? ''
const CURVE = { curveServer: true, curveSecretKey: SECRET_KEY }

describe('a restriction that does not reach a socket', () => {
  let scene: Scene
  let other: Context
  beforeEach(() => {
    scene = new Scene()
    other = new Context()
  })
  afterEach(() => {
    other.close()
    scene.close()
  })

  /**
   * Returns the warnings so far. It does not yield to the event loop, because a blocking program would not
   * either.
   */
  const warnings = (): string[] =>
    scene.warnings
      .filter((each) => 'code' in each && each.code === 'CZMQ_AUTHENTICATION')
      .map(({ message }) => message)

  function assertWarnedOnce(address: string, pattern: RegExp): void {
    const [message = '', ...others] = warnings()
    assert.ok(message.startsWith(`The endpoint ${address} `), message)
    assert.match(message, pattern)
    assert.deepEqual(others, [])
  }

  describe('because there is no handshake', () => {
    const restrictions: Record<string, (socket: Stream) => unknown> = {
      CURVE: (socket) => curveServer(socket, { certificate: service, allow: [] }),
      PLAIN: (socket) => Object.assign(socket, { plainServer: true }),
      'the authenticator': ({ context }) => new Authenticator({ context, deny: '127.0.0.1' }),
    }
    for (const [name, restrict] of Object.entries(restrictions))
      it(`warns that a Stream ignores ${name}, and leaves it open`, async () => {
        using server = new Stream({ context: scene.context, zapDomain: 'shop' })
        restrict(server)
        const address = server.bindSync(ANY)
        assertWarnedOnce(address, new RegExp(`a STREAM socket ignores ${name}`))
        connect(Number(new URL(address).port), '127.0.0.1')
          .end('clear')
          .resume()
        await server.receive()
        assert.equal(String((await server.receive())[1]), 'clear')
      })

    it('is quiet for a Stream without security options', () => {
      new Authenticator({ context: scene.context, deny: '127.0.0.1' })
      new Stream({ context: scene.context }).bindSync(ANY)
      assert.deepEqual(warnings(), [])
    })

    describePatched('over UDP', () => {
      const ANY_UDP = 'udp://127.0.0.1:*'
      for (const Type of [Dish, Datagram])
        it(`warns if a ${Type.name} binds`, async () => {
          using server = new Type(CURVE)
          assertWarnedOnce(await server.bind(ANY_UDP), /its transport ignores CURVE/)
        })

      it('warns if a Radio connects', async () => {
        using dish = new Dish()
        using radio = new Radio(CURVE)
        const address = await dish.bind(ANY_UDP)
        radio.connect(address)
        assertWarnedOnce(address, /its transport ignores CURVE/)
      })
    })
  })

  describe('because the authenticator is in another context', () => {
    const starters: Record<string, () => unknown> = {
      zauth: () => zauth.configureCurve(zauth.new(other.handle), '*', [ada.publicKey]),
      options: () => new Authenticator({ context: other, curve: [ada] }),
      handler: () => new Authenticator({ context: other, curve: '*' }).use(() => ({ status: 400 })),
      addresses: () => zauth.deny(zauth.new(other.handle), '127.0.0.1'),
    }
    for (const [name, start] of Object.entries(starters))
      for (const order of ['before', 'after'])
        it(`warns once, and accepts any key, with ${name} ${order} the bind`, async () => {
          if (order === 'before') start()
          const server = scene.pull(CURVE)
          const address = server.bindSync(ANY)
          server.bindSync(ANY)
          if (order === 'after') start()
          assertWarnedOnce(address, /accepts any client.*another context.*zctx\.global/)
          assert.equal(await statusAt(scene.connect(address, guest)), 200)
        })

    it('warns with zgossip', () => {
      new Authenticator({ context: other, curve: [ada] })
      using node = zgossip.new()
      zgossip.setPublickey(node, service.publicKey)
      zgossip.setSecretkey(node, SECRET_KEY)
      zgossip.bind(node, ANY)
      assertWarnedOnce(ANY, /accepts any client/)
    })

    it('warns of a PLAIN server, whose client retries until the context has an authenticator', async () => {
      const plain = new Map([['ada', 'secret']])
      new Authenticator({ context: other, plain })
      const server = scene.pull({ plainServer: true })
      const address = server.bindSync(ANY)
      assertWarnedOnce(address, /accepts no client/)
      const client = greet(scene.push({ plainUsername: 'ada', plainPassword: 'secret' }), address)
      await new Promise((resolve) => client.events.once('disconnect', resolve))
      new Authenticator({ context: scene.context, plain })
      await assertGreeted(server)
    })

    it('lets a listener of the warning close the socket', () => {
      new Authenticator({ context: other, curve: [ada] })
      const server = scene.pull(CURVE)
      process.once('warning', () => server.close())
      assertWarnedOnce(server.bindSync(ANY), /another context/)
      assert.ok(server.closed)
    })

    const harmless: Record<string, () => unknown> = {
      'allows any key': () => new Authenticator({ context: other, curve: '*' }),
      'has only passwords': () => new Authenticator({ context: other, plain: new Map([['ada', 'secret']]) }),
      'has a list for another domain': () => new Authenticator({ context: other, curve: [ada], domain: 'x' }),
      'was closed': () => new Authenticator({ context: other, curve: [ada] }).close(),
      'serves only curveServer': () => scene.serve({ allow: [ada] }, { context: other }),
    }
    for (const [name, start] of Object.entries(harmless))
      it(`is quiet if that authenticator ${name}`, async () => {
        await start()
        scene.pull(CURVE).bindSync(ANY)
        assert.deepEqual(warnings(), [])
      })

    const handlers: Record<string, () => Disposable> = {
      'an authenticator of a shadow': () => zauth.new(zctx.shadow(scene.context.handle)),
      "the program's own handler": () => {
        const handler = new Reply({ context: scene.context })
        handler.bindSync(ZAP)
        return handler
      },
      'a handler that C has bound': () => {
        const handler = zsocket.new(scene.context.handle, zmq.REP)
        C.zmq_bind(handler.pointer, ZAP)
        return handler
      },
    }
    for (const [name, start] of Object.entries(handlers))
      it(`is quiet if the server's context has ${name}`, () => {
        new Authenticator({ context: other, curve: [ada] })
        using _handler = start()
        scene.pull(CURVE).bindSync(ANY)
        assert.deepEqual(warnings(), [])
      })
  })
})
