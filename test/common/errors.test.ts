import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  Certificate,
  CertificateStore,
  Context,
  curveClient,
  curveServer,
  Pull,
  Push,
  Reply,
  Request,
  zctx,
  zframe,
  zmq,
  zmsg,
  zsocket,
  zstr,
  zsys,
} from '../../src/index.ts'
import { closeAll, join as connectBoth, open } from '../sockets/ends.ts'

/** Returns a hostile object that counts how often its code runs. */
function createHostileObject(): { value: object; runs: () => number } {
  let runs = 0
  const ran = () => void runs++
  const prototype = Object.defineProperty({}, 'constructor', { get: ran })
  const value = Object.create(prototype, {
    [Symbol.toStringTag]: { get: ran },
    [Symbol.toPrimitive]: { get: ran },
    toString: { get: ran },
    constructor: { get: ran },
  })
  return { value, runs: () => runs }
}

describe('error messages', () => {
  afterEach(closeAll)

  describe('describe the received value', () => {
    const received = (value: unknown) => {
      try {
        zsys.info(value as string)
      } catch (error) {
        return String(error).replace(/^.*Received /, '')
      }
      throw new Error('nothing was thrown')
    }
    const Nameless = class {}
    Object.defineProperty(Nameless, 'name', { value: 'secret: 4711' })
    const Computed = class {}
    Object.defineProperty(Computed, 'name', { get: () => assert.fail('a getter ran') })
    const cases: [unknown, string][] = [
      [Buffer.from('secret'), 'an instance of Buffer'],
      [Promise.resolve('secret'), 'an instance of Promise'],
      [new Map([['secret', 1]]), 'an instance of Map'],
      [new Date(), 'an instance of Date'],
      [['secret'], 'an array'],
      [{ secret: 1 }, 'an object'],
      [Object.create(null), 'an object'],
      [Object.create(Object.create(null)), 'an object'],
      [new Proxy(new Map(), { getPrototypeOf: () => assert.fail('a trap ran') }), 'a Proxy'],
      [
        Object.create(new Proxy({}, { getOwnPropertyDescriptor: () => assert.fail('a trap ran') })),
        'an object',
      ],
      [Object.create({ constructor: new Proxy(class {}, {}) }), 'an object'],
      [new Nameless(), 'an object'],
      [new Computed(), 'an object'],
    ]
    for (const [value, expected] of cases) {
      it(`as ${expected}`, () => assert.equal(received(value), expected))
    }

    it("without running any of the value's own code", () => {
      const { value, runs } = createHostileObject()
      assert.equal(received(value), 'an object')
      assert.equal(runs(), 0)
    })
  })

  describe('explain an invalid address', () => {
    const message = (call: () => void, code: string, reason: RegExp) =>
      assert.throws(call, { name: 'CzmqError', code, message: reason })

    // The resolver refuses an empty label without asking a server
    it('for an unknown host name', () => {
      const pull = open(new Pull())
      const reason =
        /tcp:\/\/no\.\.such:\*': this machine has no such interface or address, and the name does not/
      message(() => pull.bindSync('tcp://no..such:*'), 'ENODEV', reason)
      using context = zctx.new()
      const socket = zsocket.new(context, zmq.PULL)
      message(() => zsocket.bind(socket, 'tcp://no..such:*'), 'ENODEV', reason)
    })

    it('for an endpoint without a port', () => {
      const push = open(new Push())
      message(() => push.connect('tcp://127.0.0.1'), 'EINVAL', /the endpoint has no port$/)
      message(() => push.bindSync('tcp://*'), 'EINVAL', /the endpoint has no port$/)
    })

    it('for a wildcard passed to connect', () => {
      const push = open(new Push())
      for (const address of ['tcp://*:5555', 'tcp://127.0.0.1:*'])
        message(() => push.connect(address), 'EINVAL', /only bind accepts \*; connect needs/)
    })

    it('without guessing the cause if it is unknown', () => {
      const push = open(new Push())
      message(() => push.connect('tcp://no such:1'), 'EINVAL', /zmq_connect 'tcp:\/\/no such:1'$/)
    })
  })

  describe('explain why a socket cannot send or receive', () => {
    const cannot = (call: () => void, reason: string) =>
      assert.throws(call, { code: 'ENOTSUP', message: new RegExp(`: ${reason}$`) })

    it('when its socket type does not support the operation', () => {
      using context = zctx.new()
      const [push, pull] = [zsocket.new(context, zmq.PUSH), zsocket.new(context, zmq.PULL)]
      zsocket.bind(push, 'inproc://there')
      zsocket.connect(pull, 'inproc://there')
      for (const receive of [zstr.recv, zstr.recvNowait, zstr.recvx, zframe.recv, zmsg.recv, zsocket.wait])
        cannot(() => receive(push), 'a PUSH socket cannot receive')
      cannot(() => zstr.send(pull, 'x'), 'a PULL socket cannot send')
      cannot(() => zstr.sendx(pull, 'x'), 'a PULL socket cannot send')
      cannot(() => zsocket.sendmem(pull, Buffer.alloc(1)), 'a PULL socket cannot send')
      using frame = zframe.from('x')
      cannot(() => zframe.send(frame, pull), 'a PULL socket cannot send')
    })

    it('when a Request or Reply socket is used out of turn (EFSM)', async () => {
      const [reply, request] = [open(new Reply()), open(new Request())]
      await connectBoth(reply, request, 'inproc')
      const not = (next: string) => ({
        code: 'EFSM',
        message: new RegExp(`: this socket must alternate between sending and receiving; ${next}$`),
      })
      await assert.rejects(request.receive({ timeout: 0 }), not('send a request first'))
      await assert.rejects(reply.send('x'), not('receive a request first'))
      await request.send('question')
      await assert.rejects(
        request.send('again'),
        not('receive the reply first, or set both relaxed and correlate'),
      )
      await reply.receive({ timeout: 30_000 })
      await assert.rejects(reply.receive({ timeout: 0 }), not('send the reply first'))
      assert.throws(() => zstr.recv(reply.handle), not('send the reply first'))
    })

    it('when the argument is not a valid message', async () => {
      const push = open(new Push())
      const one =
        'must be a string, a number, null, a buffer or an array of these; sendJson sends other values'
      const expected = `The "message" argument ${one}. Received an object`
      await assert.rejects(push.send({ a: 1 } as never), { message: expected })
      const inside = 'must be a string, a number, null or a buffer; sendJson sends other values'
      await assert.rejects(push.send(['a', new Map()] as never), {
        message: `The "message[1]" argument ${inside}. Received an instance of Map`,
      })
    })
  })

  it('name the argument type that zframe.new and zsocket.new expect', () => {
    assert.throws(() => zframe.new('x' as never), {
      code: 'ERR_INVALID_ARG_TYPE',
      message: /a Uint8Array; for a string, use zframe.from/,
    })
    using context = zctx.new()
    assert.throws(() => zsocket.new(context, undefined as never), {
      code: 'ERR_INVALID_ARG_TYPE',
      message: /a socket type like zmq.PUSH. Received undefined$/,
    })
  })

  describe('about CURVE settings', () => {
    const certificate = Certificate.generate()
    const missing = join(tmpdir(), `czmq-missing-${process.pid}`)

    it('say that a mistyped key is neither Z85 nor a file', () => {
      assert.throws(() => curveClient(open(new Push()), { serverKey: 'abc' }), {
        code: 'ENOENT',
        message: "ENOENT: options.serverKey is neither 40 characters of Z85 nor a certificate file: 'abc'",
      })
    })

    it('say which directory does not exist', () => {
      assert.throws(() => curveServer(open(new Pull()), { certificate, allow: missing }), {
        code: 'ENOENT',
        message: `ENOENT: the directory '${missing}' of allowed clients does not exist`,
      })
    })

    it('are not raised for a CertificateStore whose directory does not exist yet', () => {
      using context = new Context()
      const store = new CertificateStore(missing)
      const server = open(new Pull({ context }))
      assert.equal(curveServer(server, { certificate, allow: store }).closed, false)
      assert.equal(existsSync(missing), false)
    })
  })
})
