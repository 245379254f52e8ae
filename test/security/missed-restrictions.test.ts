import assert from 'node:assert/strict'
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
  zproxy,
  zsocket,
} from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { ada, assertGreeted, greet, guest, Scene, service, statusAt } from './scene.ts'

const ANY = 'tcp://127.0.0.1:*'
const ZAP = 'inproc://zeromq.zap.01'
const SECRET_KEY = service.secretKey ?? ''
const CURVE = { curveServer: true, curveSecretKey: SECRET_KEY }

const refusal = (message: RegExp) => ({ code: 'ENOTSUP', message })
const OTHER_CONTEXT = refusal(/open to any client.*another context.*zctx\.global/)
const NO_DOMAIN = refusal(/allow and deny skip a socket without a zapDomain/)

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
      it(`refuses to bind a Stream, which ignores ${name}`, () => {
        using server = new Stream({ context: scene.context, zapDomain: 'shop' })
        restrict(server)
        assert.throws(() => server.bindSync(ANY), refusal(new RegExp(`a STREAM socket ignores ${name}`)))
        assert.equal(server.lastEndpoint, null)
      })

    it('is quiet for a Stream without security options', () => {
      new Authenticator({ context: scene.context, deny: '127.0.0.1' })
      new Stream({ context: scene.context }).bindSync(ANY)
      assert.deepEqual(warnings(), [])
    })

    describePatched('over UDP', () => {
      const ANY_UDP = 'udp://127.0.0.1:*'
      for (const Type of [Dish, Datagram])
        it(`throws if a ${Type.name} binds`, async () => {
          using server = new Type(CURVE)
          await assert.rejects(server.bind(ANY_UDP), refusal(/its transport ignores CURVE/))
        })

      it('throws if a Radio connects', async () => {
        using dish = new Dish()
        using radio = new Radio(CURVE)
        const address = await dish.bind(ANY_UDP)
        assert.throws(() => radio.connect(address), refusal(/its transport ignores CURVE/))
      })
    })
  })

  describe('because the socket has no domain', () => {
    it('refuses bind until the socket has a domain, or an empty one', async () => {
      new Authenticator({ context: scene.context, allow: '192.0.2.7' })
      const [guarded, open] = [scene.pull(), scene.pull()]
      for (const each of [guarded, open]) assert.throws(() => each.bindSync(ANY), NO_DOMAIN)
      guarded.zapDomain = 'global'
      assert.throws(() => Object.assign(guarded, { zapDomain: '' }), /cannot be unset/)
      open.zapDomain = ''
      assert.equal(await statusAt(greet(scene.push(), guarded.bindSync(ANY))), 400)
      greet(scene.push(), open.bindSync(ANY))
      await assertGreeted(open)
    })

    it('refuses a first rule that would protect no endpoint, and does not apply it', async () => {
      scene.pull().bindSync(ANY)
      assert.throws(() => new Authenticator({ context: scene.context, deny: '127.0.0.1' }), NO_DOMAIN)
      const authenticator = new Authenticator({ context: scene.context })
      assert.throws(() => authenticator.allow('192.0.2.7'), NO_DOMAIN)

      const server = scene.pull({ zapDomain: 'shop' })
      const address = server.bindSync(ANY)
      greet(scene.push(), address)
      await assertGreeted(server)
      authenticator.deny('127.0.0.1')
      assert.equal(await statusAt(greet(scene.push(), address)), 400)
    })

    it('refuses a late allow, even beside a CURVE server, until the socket has an empty domain', async () => {
      const server = scene.pull()
      const authenticator = curveServer(server, { certificate: service, allow: '*' })
      const address = server.bindSync(ANY)
      const open = scene.pull()
      const openAddress = open.bindSync(ANY)
      assert.throws(() => authenticator.allow('192.0.2.7'), { ...NO_DOMAIN, address: openAddress })
      assert.equal(await statusAt(scene.connect(address, guest)), 200)

      open.close()
      scene.pull({ zapDomain: '' }).bindSync(ANY)
      authenticator.allow('192.0.2.7')
      assert.equal(await statusAt(scene.connect(address, guest)), 400)
      assert.deepEqual(warnings(), [])
    })

    it('only warns of a late deny, and refuses an allow after it', () => {
      const authenticator = new Authenticator({ context: scene.context })
      scene.pull({ zapDomain: 'shop' }).bindSync(ANY)
      const address = scene.pull().bindSync(ANY)
      for (const each of ['192.0.2.7', '192.0.2.8']) authenticator.deny(each)
      assertWarnedOnce(address, NO_DOMAIN.message)
      assert.throws(() => authenticator.allow('127.0.0.1'), NO_DOMAIN)
    })

    it('takes an empty domain from zsocket, zproxy and gossip', () => {
      using global = zauth.new(zctx.global())
      zauth.deny(global, '192.0.2.7')
      using socket = zsocket.new(zctx.global(), zmq.PULL)
      using proxy = zproxy.new()
      using node = zgossip.new()
      const binds = [
        () => zsocket.bind(socket, 'tcp://127.0.0.1:0'),
        () => zproxy.frontend(proxy, zmq.PULL, 'tcp://127.0.0.1:0'),
        () => zgossip.bind(node, 'tcp://127.0.0.1:0'),
      ]
      for (const bind of binds) assert.throws(bind, NO_DOMAIN)
      zsocket.setZapDomain(socket, '')
      zproxy.domain(proxy, 'frontend', '')
      zgossip.zapDomain(node, '')
      for (const bind of binds) assert.ok(bind() > 0)
    })
  })

  describe('because the authenticator is in another context', () => {
    const starters: Record<string, () => unknown> = {
      zauth: () => zauth.configureCurve(zauth.new(other.handle), '*', [ada.publicKey]),
      options: () => new Authenticator({ context: other, curve: [ada] }),
      handler: () => new Authenticator({ context: other, curve: '*' }).use(() => ({ status: 400 })),
    }
    for (const [name, start] of Object.entries(starters)) {
      it(`refuses bind after ${name}, until the server's context allows any key`, async () => {
        start()
        const server = scene.pull(CURVE)
        assert.throws(() => server.bindSync(ANY), OTHER_CONTEXT)
        new Authenticator({ context: scene.context, curve: '*' })
        assert.equal(await statusAt(scene.connect(server.bindSync(ANY), guest)), 200)
      })

      it(`refuses ${name} after bind`, () => {
        scene.pull(CURVE).bindSync(ANY)
        assert.throws(start, OTHER_CONTEXT)
      })

      it(`allows ${name} after bind if the server's context has had an authenticator`, () => {
        scene.pull(CURVE).bindSync(ANY)
        new Authenticator({ context: scene.context }).close()
        start()
        assert.deepEqual(warnings(), [])
      })
    }

    it('allows a new authenticator and a ban, and leaves the server open', async () => {
      const address = scene.pull(CURVE).bindSync(ANY)
      new Authenticator({ context: other }).deny('192.0.2.7')
      assert.equal(await statusAt(scene.connect(address, guest)), 200)
    })

    it('does not apply a setting that it refuses', async () => {
      const authenticator = new Authenticator({ context: other, curve: '*' })
      const open = scene.pull(CURVE).bindSync(ANY)
      assert.throws(() => authenticator.curve([ada]), OTHER_CONTEXT)
      const own = scene.pull({ ...CURVE, context: other }).bindSync(ANY)
      for (const each of [open, own]) assert.equal(await statusAt(scene.connect(each, guest)), 200)
    })

    it('refuses to bind a gossip node', () => {
      new Authenticator({ context: other, curve: [ada] })
      using node = zgossip.new()
      zgossip.setPublickey(node, service.publicKey)
      zgossip.setSecretkey(node, SECRET_KEY)
      assert.throws(() => zgossip.bind(node, ANY), OTHER_CONTEXT)
    })

    it('warns of a PLAIN server, whose client retries until the context has an authenticator', async () => {
      const plain = new Map([['ada', 'secret']])
      new Authenticator({ context: other, plain })
      const server = scene.pull({ plainServer: true })
      const address = server.bindSync(ANY)
      assertWarnedOnce(address, /open to no client/)
      const client = greet(scene.push({ plainUsername: 'ada', plainPassword: 'secret' }), address)
      await new Promise((resolve) => client.events.once('disconnect', resolve))
      new Authenticator({ context: scene.context, plain })
      await assertGreeted(server)
    })

    it('lets a listener of the warning close the socket', () => {
      new Authenticator({ context: other, curve: [ada] })
      const server = scene.pull({ ...CURVE, zapDomain: 'shop', zapEnforceDomain: true })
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
