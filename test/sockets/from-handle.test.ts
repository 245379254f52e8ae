import assert from 'node:assert/strict'
import {
  Context,
  capability,
  context,
  Dealer,
  Pair,
  Pull,
  Push,
  Request,
  Socket,
  type Zctx,
  type Zsocket,
  zctx,
  zmq,
  zmsg,
  zsocket,
  zstr,
} from '../../src/index.ts'

/** The first frame of the next message. */
function nextFirst(handle: Zsocket): string | null {
  const message = zmsg.recv(handle)
  assert.ok(message)
  const text = zmsg.popstr(message)
  message.destroy()
  return text
}

describe('Socket.from', () => {
  let home: Zctx
  let puller: Zsocket
  let pusher: Zsocket

  beforeEach(() => {
    home = zctx.new()
    puller = zsocket.new(home, zmq.PULL)
    pusher = zsocket.new(home, zmq.PUSH)
    zsocket.bind(puller, 'inproc://pipeline')
    zsocket.connect(pusher, 'inproc://pipeline')
  })
  afterEach(() => zctx.destroy(home))

  it('returns an instance of the class for the socket type', () => {
    assert.ok(Socket.from(puller) instanceof Pull)
    assert.ok(Push.from(pusher) instanceof Push)
  })

  it('returns a socket that sends and receives asynchronously', async () => {
    const pull = Pull.from(puller)
    const message = pull.receive()
    await Push.from(pusher).send(['a', 'b'])
    assert.deepEqual((await message).map(String), ['a', 'b'])
  })

  it('returns the same socket for a handle until that socket is closed', () => {
    const pull = Pull.from(puller)
    assert.equal(Socket.from(puller), pull)
    pull.close()
    assert.notEqual(Socket.from(puller), pull)
  })

  it('returns a socket that namespace functions refuse with a hint to pass socket.handle', () => {
    using push = new Push()
    const message = /pass the handle property of this object\. Received an instance of Push/
    assert.throws(() => zstr.send(push as never, 'text'), { code: 'ERR_INVALID_ARG_TYPE', message })
    assert.throws(() => zsocket.bind(push as never, 'inproc://a'), { code: 'ERR_INVALID_ARG_TYPE', message })
  })

  it('returns a socket whose close() rejects pending calls and leaves the handle open', async () => {
    const pull = Pull.from(puller)
    const waiting = pull.receive()
    pull.close()
    pull.close()
    await assert.rejects(waiting, { code: 'EAGAIN' })
    assert.equal(pull.closed, true)
    await assert.rejects(pull.receive(), { code: 'EBADF' })
    zstr.send(pusher, 'still here')
    assert.equal(zstr.recv(puller), 'still here')
  })

  it('returns a socket that closes when the handle is destroyed', async () => {
    const pull = Pull.from(puller)
    const waiting = pull.receive()
    puller.destroy()
    await assert.rejects(waiting, { code: 'EAGAIN' })
    assert.equal(pull.closed, true)
    assert.equal(pull.handle, puller)
  })

  it('returns a socket that does not prefetch messages', async () => {
    for (const each of ['1', '2', '3']) zstr.send(pusher, each)
    const pull = Pull.from(puller)
    assert.equal(String(await pull.receive()), '1')
    assert.equal(zstr.recv(puller), '2')
    assert.equal(String(pull.tryReceive()), '3')
  })

  it("returns a socket that honours the handle's timeouts", async () => {
    zsocket.setRcvtimeo(puller, 1)
    await assert.rejects(Pull.from(puller).receive(), { code: 'EAGAIN' })
  })

  it("returns a socket in the handle's context", () => {
    const { context } = Pull.from(puller)
    assert.equal(context.handle, home)
    assert.equal(Push.from(pusher).context, context)
  })

  it("returns a socket that reports the handle's events", async () => {
    const pull = Pull.from(puller)
    const event = pull.events.receive()
    const port = zsocket.bind(puller, 'tcp://127.0.0.1:0')
    assert.ok(port > 0)
    assert.equal((await event).type, 'bind')
    pull.events.close()
  })

  it('refuses a handle of another socket type', () => {
    assert.throws(() => Push.from(puller), { code: 'ERR_CZMQ_SOCKET_TYPE' })
    const pull = Pull.from(puller)
    assert.throws(() => Push.from(puller), { code: 'ERR_CZMQ_SOCKET_TYPE' })
    assert.equal(pull.closed, false)
    assert.throws(() => Reflect.construct(Push, [puller]), { code: 'ERR_CZMQ_SOCKET_TYPE' })
  })

  it('refuses a second wrapper for a handle', () => {
    const pull = Pull.from(puller)
    assert.throws(() => Reflect.construct(Pull, [puller]), { code: 'ERR_INVALID_ARG_VALUE' })
    assert.equal(pull.closed, false)
  })

  it('refuses a handle whose context is not known', () => {
    const wrapped = zsocket.wrap(puller.pointer)
    assert.throws(() => Socket.from(wrapped), { code: 'ERR_INVALID_ARG_VALUE' })
    wrapped.destroy()
  })

  it('throws an error with a code for every invalid argument', () => {
    const hostile = [undefined, null, 0, 1n, 'x', Symbol('x'), {}, [], home, new Proxy(puller, {})]
    for (const each of hostile) {
      assert.throws(() => Reflect.apply(Socket.from, Socket, [each]), { code: 'ERR_INVALID_ARG_TYPE' })
    }
    puller.destroy()
    assert.throws(() => Socket.from(puller), { code: 'ERR_CZMQ_DESTROYED' })
  })
})

describe('the handle of an asynchronous socket', () => {
  let push: Push
  let pull: Pull

  beforeEach(async () => {
    push = new Push()
    pull = new Pull()
    push.connect(await pull.bind('tcp://127.0.0.1:*'))
  })
  afterEach(() => {
    push.close()
    pull.close()
  })

  it('is always the same object, and Socket.from maps it back to the socket', () => {
    assert.equal(pull.handle, pull.handle)
    assert.equal(Socket.from(pull.handle), pull)
    pull.close()
    assert.equal(pull.handle.destroyed, true)
  })

  it('can be passed to namespace functions', async () => {
    zstr.send(push.handle, 'question')
    assert.equal(zstr.recv(pull.handle), 'question')
  })

  it('accepts a descriptor to bind to (useFd), and an invalid one makes bind() reject with EBADF', async () => {
    using other = new Pull()
    zsocket.setUseFd(other.handle, 999_999)
    await assert.rejects(other.bind('tcp://127.0.0.1:*'), { name: 'CzmqError', code: 'EBADF' })
    zsocket.setUseFd(other.handle, -1)
    assert.match(await other.bind('tcp://127.0.0.1:*'), /:\d+$/)
  })

  it('shares incoming messages with the socket, in call order', async () => {
    assert.ok(pull.handle)
    for (const each of ['1', '2', '3', '4']) await push.send(each)
    assert.equal(String(await pull.receive()), '1')
    assert.equal(zstr.recv(pull.handle), '2')
    assert.equal(String(await pull.receive()), '3')
    assert.equal(zstr.recv(pull.handle), '4')
  })

  it('never exposes a partly prefetched message', async () => {
    const left = new Pair()
    const right = new Pair()
    right.connect(await left.bind('inproc://half'))
    const frames = Array.from({ length: 3 }, (_, index) => Buffer.alloc(4000, index))
    for (let each = 0; each < 4; each++) await right.send([String(each), ...frames])
    assert.equal((await left.receive()).length, 4)
    const { handle } = left
    // The second message was partly prefetched; the others are untouched
    assert.deepEqual(
      left.tryReceive()?.map((frame) => frame.length),
      [1, 4000, 4000, 4000],
    )
    for (const each of ['2', '3']) assert.equal(nextFirst(handle), each)
    left.close()
    right.close()
  })

  it('can be polled without stalling a pending receive()', async () => {
    const left = new Pair()
    const right = new Pair()
    right.connect(await left.bind('inproc://missed'))
    const message = left.receive({ timeout: 30_000 })
    await right.send('hello')
    // This consumes the command that would have signalled the descriptor
    assert.equal(zsocket.poll(left.handle, 1000), true)
    assert.equal(String(await message), 'hello')
    left.close()
    right.close()
  })
})

describe('Context.socket', () => {
  it('creates an instance of the class for the socket type', () => {
    const own = new Context()
    const push: Push = own.socket(zmq.PUSH, { sendHighWaterMark: 7 })
    const dealer: Dealer = own.socket(zmq.DEALER)
    const request: Request = own.socket(zmq.REQ)
    assert.ok(push instanceof Push && dealer instanceof Dealer && request instanceof Request)
    assert.equal(push.sendHighWaterMark, 7)
    assert.equal(push.context, own)
    own.close()
    assert.equal(push.closed, true)
  })

  it('creates draft types, or reports that the library lacks them', () => {
    if (capability.draft) context.socket(zmq.DGRAM).close()
    else assert.throws(() => context.socket(zmq.DGRAM), { code: 'ERR_CZMQ_SYMBOL' })
  })

  it('refuses the options that the class refuses', () => {
    assert.throws(() => Reflect.apply(context.socket, context, [zmq.PUSH, { nonsense: 1 }]), {
      code: 'ERR_INVALID_ARG_VALUE',
    })
  })

  it('throws ERR_CZMQ_SOCKET_TYPE for every invalid type', () => {
    for (const each of [undefined, null, -1, 99, 1.5, '8', 8n, Symbol('x'), {}, Number.NaN]) {
      assert.throws(() => Reflect.apply(context.socket, context, [each]), { code: 'ERR_CZMQ_SOCKET_TYPE' })
    }
  })
})
