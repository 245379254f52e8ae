// Tests the contents of errors and warnings, and the cases in which a send reports no error.

import assert from 'node:assert/strict'
import { Context, Publisher, Pull, Push, XSubscriber } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { closeAll, codeOf, freeAddress, join, open, upTo } from './ends.ts'

describe('the error of sendMany', () => {
  afterEach(closeAll)

  async function withRoomFor(count: number): Promise<[Push, Pull]> {
    const push = open(new Push({ sendHighWaterMark: count - 1 }))
    const pull = open(new Pull({ receiveHighWaterMark: 1 }))
    await join(push, pull, 'inproc')
    return [push, pull]
  }

  it('has the number of messages that were sent before a timeout', async () => {
    const [push] = await withRoomFor(4)
    await assert.rejects(push.sendMany(upTo(20), { timeout: 1 }), {
      code: 'EAGAIN',
      sent: 4,
      message: /had sent 4 of/,
    })
  })

  it('counts a message that libzmq accepted just before an abort', async () => {
    const [push, pull] = await withRoomFor(100_000)
    async function* endless(): AsyncGenerator<string> {
      for (;;) yield 'x'
    }
    const controller = new AbortController()
    setImmediate(() => controller.abort())
    const error = await push.sendMany(endless(), { signal: controller.signal }).catch((each) => each)
    let received = 0
    while (pull.readable && pull.tryReceive()) received++
    assert.equal(error, controller.signal.reason)
    assert.equal(error.sent, received)
  })

  it('has no count if one signal ends calls with different counts', async () => {
    const controller = new AbortController()
    const pairs = [await withRoomFor(2), await withRoomFor(3)]
    const calls = pairs.map(([push]) => codeOf(push.sendMany(upTo(9), { signal: controller.signal })))
    controller.abort()
    await Promise.all(calls)
    assert.equal(controller.signal.reason.sent, undefined)
  })
})

describe('what a socket reports', () => {
  afterEach(closeAll)

  it('names whitespace in an endpoint', () => {
    for (const each of ['tcp://127.0.0.1:1 ', 'tcp://127.0.0.1:1\n', 'tcp://127.0.0.1: 1'])
      assert.throws(() => open(new Pull()).connect(each), /contains a space/)
  })

  it('names maxSockets when a context has reached it', () => {
    for (const maxSockets of [3, 60]) {
      using context = new Context({ maxSockets })
      assert.throws(() => upTo(61).map(() => open(new Pull({ context }))), {
        code: 'EMFILE',
        message: /maxSockets.*two more sockets/,
      })
    }
  })

  it('checks the topics of an XSubscriber in the same way after linger was set', async () => {
    const socket = open(new XSubscriber())
    const subscribe = () => codeOf(socket.send(Buffer.alloc(251, 1)))
    const before = await subscribe()
    socket.linger = 0
    assert.equal(await subscribe(), before)
  })

  it('accepts a message without a subscriber, even with noDrop', () => {
    assert.ok(open(new Publisher({ noDrop: true })).trySend('lost'))
  })

  it('accepts a message for a missing peer after connect, but not after bind', async () => {
    const [bound, connected] = [open(new Push()), open(new Push())]
    const address = freeAddress('inproc')
    await bound.bind(freeAddress('inproc'))
    connected.connect(address)
    assert.deepEqual([bound.trySend('x'), connected.trySend('x')], [false, true])
    await open(new Pull()).bind(address)
  })

  it('warns once if the function of consume returns a promise, and does not await it', async () => {
    const { code, stdout, stderr } = await runCode(`
      import { Pull, Push } from '$src/index.ts'
      const [push, pull] = [new Push(), new Pull()]
      push.connect(await pull.bind('inproc://jobs'))
      await push.send(1)
      await pull.consume(([[number]]) => {
        console.log(String(number))
        if (number < 3) push.trySend(Number(number) + 1)
        else pull.close()
        return new Promise(() => {})
      })`)
    assert.deepEqual({ code, stdout }, { code: 0, stdout: '1\n2\n3\n' })
    assert.equal(stderr.match(/CZMQ_ASYNC_CONSUME.*batches/g)?.length, 1)
  })
})
