import assert from 'node:assert/strict'
import { AsyncLocalStorage } from 'node:async_hooks'
import { once } from 'node:events'
import { setImmediate as nextIteration } from 'node:timers/promises'
import * as zmq from '../../src/v5-compat.ts'
import { collect, join, nextWarning, useSockets } from './sockets.ts'

const numbers = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index))

describe('v5-compat messages', () => {
  const socket = useSockets()
  const sent = (from: zmq.Socket, message: unknown) =>
    new Promise<Error | undefined>((resolve) => from.send(message, null, resolve))

  it('are emitted as one Buffer per frame, for any type of value sent', async () => {
    const [push, pull] = [socket('push'), socket('pull')]
    join(pull, push)
    push
      .send(['ü', 1.5], zmq.ZMQ_SNDMORE)
      .send(true, zmq.ZMQ_SNDMORE)
      .send([null, Uint8Array.of(65).buffer])
    assert.deepEqual(
      await once(pull, 'message'),
      ['ü', '1.5', 'true', 'null', 'A'].map((each) => Buffer.from(each)),
    )
  })

  it('are queued beyond the high-water mark, in order and as copies', async () => {
    const [push, pull] = [socket('push').setsockopt(zmq.ZMQ_SNDHWM, 2), socket('pull')]
    const reused = Buffer.alloc(4)
    for (const each of numbers(3000)) push.send(reused.subarray(0, reused.write(each)))
    join(push, pull)
    assert.deepEqual(await collect(pull, 3000), numbers(3000))
  })

  it('are queued on a req socket until the previous reply has arrived', async () => {
    const [req, rep] = [socket('req'), socket('rep')]
    join(rep, req)
    rep.on('message', (request: Buffer) => rep.send(request))
    for (const each of numbers(50)) req.send(each)
    assert.deepEqual(await collect(req, 50), numbers(50))
  })

  it('are never emitted synchronously from a socket method', async () => {
    const [push, pull] = [socket('push'), socket('pull')]
    await nextIteration()
    push.connect('inproc://v5').send('early')
    pull.bindSync('inproc://v5')
    assert.deepEqual(await collect(pull, 1), ['early'])
  })

  it('are not emitted after pause(), even mid-batch, and can then be fetched with read()', async () => {
    const [push, pull] = [socket('push'), socket('pull')]
    pull.bindSync('inproc://v5-pause')
    push.connect('inproc://v5-pause')
    const seen: string[] = []
    pull.on('message', (frame: Buffer) => seen.push(String(frame)) === 1 && pull.pause())
    for (const each of numbers(3)) push.send(each)
    await once(pull, 'message')
    await nextIteration()
    push.send('3')
    assert.deepEqual([seen, String(pull.read())], [['0'], '1'])
    assert.deepEqual(await collect(pull.resume(), 2), ['2', '3'])
    assert.equal(pull.read(), null)
  })

  it('are not sent until a paused sender calls resume()', async () => {
    const [push, pull] = [socket('push').pause(), socket('pull').pause()]
    pull.bindSync('inproc://v5-held')
    push.connect('inproc://v5-held').send('held')
    assert.equal(pull.read(), null)
    push.resume()
    assert.deepEqual(await collect(pull.resume(), 1), ['held'])
  })

  it('are filtered by subscriptions', async () => {
    const [pub, sub] = [socket('xpub'), socket('sub').subscribe('a').subscribe('b').unsubscribe('a')]
    join(pub, sub)
    await once(pub, 'message')
    pub.send('apple').send('berry')
    assert.deepEqual(await collect(sub, 1), ['berry'])
  })

  it("that cannot be sent yield libzmq's error text, in the callback or an error event", async () => {
    const router = socket('router').setsockopt(zmq.ZMQ_ROUTER_MANDATORY, 1)
    const error = await sent(router, ['nobody', 'hello'])
    assert.match(String(error?.message), /^(Host unreachable|No route to host)$/)
    assert.throws(() => router.send(['nobody', 'hello']), { code: 'EHOSTUNREACH' })
    const codes: unknown[] = []
    router.on('error', ({ code }: NodeJS.ErrnoException) => codes.push(code)).send(['nobody', 'hello'])
    assert.deepEqual(codes, ['EHOSTUNREACH'])
  })

  it('keep flowing after a listener or callback throws; the exception is emitted as an error event', async () => {
    const [push, pull] = [socket('push'), socket('pull')]
    const errors: string[] = []
    for (const each of [push, pull]) each.on('error', ({ message }: Error) => errors.push(message))
    const received = collect(pull, 3)
    pull.on('message', (frame: Buffer) => assert.notEqual(String(frame), 'bad', 'listener'))
    push.send('first', 0, () => assert.fail('callback'))
    join(push.send('bad').send('last'), pull)
    assert.deepEqual(await received, ['first', 'bad', 'last'])
    assert.deepEqual(errors, ['callback', 'listener'])
  })

  it('stay queued beyond the send timeout', async () => {
    const [push, pull] = [socket('push').setsockopt(zmq.ZMQ_SNDTIMEO, 0), socket('pull')]
    const results = Promise.all([sent(push, 'a'), sent(push, 'b')])
    await nextIteration()
    join(push, pull)
    assert.deepEqual(await Promise.all([collect(pull, 2), results]), [
      ['a', 'b'],
      [undefined, undefined],
    ])
  })

  it('are flushed by send() and can be fetched with read() without yielding to the event loop', () => {
    const push = socket('push').setsockopt(zmq.ZMQ_SNDHWM, 2).bindSync('inproc://v5-busy')
    const [confirmed, received]: [string[], string[]] = [[], []]
    const send = (text: string) => push.send(text, 0, () => confirmed.push(text))
    numbers(10).forEach(send)
    assert.deepEqual([push._outgoing.length, push._zmq.pending, confirmed], [10, true, []])
    const pull = socket('pull').setsockopt(zmq.ZMQ_RCVHWM, 2).connect('inproc://v5-busy')
    for (const each of numbers(30).slice(10)) {
      send(each)
      for (let frames = pull.read(); frames; frames = pull.read()) received.push(String(frames))
    }
    assert.deepEqual([received, confirmed], [numbers(30), numbers(30)])
    assert.deepEqual([push._outgoing.length, push._zmq.pending], [0, false])
    assert.equal(pull.close().read(), null)
  })

  it('that are still queued are flushed to libzmq on close(), up to the high-water mark', async () => {
    const push = socket('push', { linger: -1 }).bindSync('inproc://v5-close')
    for (const each of numbers(900)) push.send(each)
    const pull = socket('pull').connect('inproc://v5-close')
    push.close()
    assert.deepEqual(await collect(pull, 900), numbers(900))
  })

  it('can be sent from a send callback without overflowing the stack', () => {
    const pub = socket('pub')
    let left = 20_000
    const sendNext = (): unknown => left-- > 0 && pub.send('news', 0, sendNext)
    sendNext()
    assert.equal(left, -1)
  })

  it('have their send callback run in the async context of the send() call', async () => {
    const [store, push] = [new AsyncLocalStorage<string>(), socket('push')]
    const seen = ['ada', 'bob'].map((name) =>
      store.run(name, () => new Promise((resolve) => push.send(name, 0, () => resolve(store.getStore())))),
    )
    join(push, socket('pull'))
    assert.deepEqual(await Promise.all(seen), ['ada', 'bob'])
  })

  it('that close() cannot pass on cause EBADF in their callback, and later ones a warning', async () => {
    const push = socket('push', { linger: 100 })
    const [result, warning] = [sent(push, 'first'), nextWarning()]
    push.close().send('second')
    assert.equal(((await result) as NodeJS.ErrnoException).code, 'EBADF')
    assert.match(await warning, /^Messages were discarded/)
  })

  it('cannot be sent by a socket that only receives', () => {
    assert.throws(() => socket('sub').send('x'), { code: 'ENOTSUP', message: 'A sub socket cannot send' })
  })

  it('pass through a proxy, which captures the replies', async () => {
    const [front, back, req, rep] = [socket('router'), socket('dealer'), socket('req'), socket('rep')]
    const [capture, captured] = [socket('push'), socket('pull')]
    join(front, req)
    join(back, rep)
    join(captured, capture)
    assert.throws(() => zmq.proxy(back, front), { code: 'EINVAL' })
    zmq.proxy(front, back, capture)
    rep.on('message', (name: Buffer) => rep.send(`hello ${name}`))
    req.send('ada')
    assert.deepEqual(await Promise.all([collect(req, 1), collect(captured, 1)]), [
      ['hello ada'],
      ['hello ada'],
    ])
  })
})
