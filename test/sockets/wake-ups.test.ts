import assert from 'node:assert/strict'
import { once } from 'node:events'
import { Dealer, Publisher, Pull, Push, poll, zpoller, zsocket } from '../../src/index.ts'
import { closeAll, codeOf, join, nextIteration, open, upTo } from './ends.ts'

/** Keeps the event loop busy. */
function work(milliseconds: number): void {
  for (const end = performance.now() + milliseconds; performance.now() < end;);
}

describe('waiting', () => {
  let pull: Pull
  let push: Push

  beforeEach(async () => {
    pull = open(new Pull())
    push = open(new Push())
    await join(pull, push, 'inproc')
  })
  afterEach(closeAll)

  it('ends with the message if that arrived before an overdue timeout', async () => {
    // After an immediate, timers run before the next poll for I/O
    await nextIteration()
    const message = pull.receive({ timeout: 1 })
    push.trySend('in time')
    work(3)
    assert.equal(String(await message), 'in time')
  })

  it('names the operation, the class and the time when it times out', async () => {
    const expected = (operation: string) => ({
      code: 'EAGAIN',
      message: `EAGAIN: ${operation} timed out after 1 ms`,
    })
    await assert.rejects(pull.receive({ timeout: 1 }), expected('Pull.receive'))
    await assert.rejects(open(new Dealer()).send('', { timeout: 1 }), expected('Dealer.send'))
    await assert.rejects(poll([pull], { timeout: 1 }).next(), expected('poll'))
  })

  it('applies a timeout that was set through the handle', async () => {
    zsocket.setRcvtimeo(pull.handle, 1)
    assert.equal(await codeOf(pull.receive()), 'EAGAIN')
  })

  it('ends although zpoller has consumed the notification', async () => {
    const poller = zpoller.new(pull.handle)
    const message = pull.receive()
    await nextIteration()
    push.trySend('polled')
    zpoller.wait(poller, 0)
    poller.destroy()
    assert.equal(String(await message), 'polled')
  })

  it('continues in consume with messages whose notification the idle socket has consumed', async () => {
    await push.sendMany(upTo(5))
    for (const _ of upTo(4)) await pull.receive()
    await push.send('last')
    await nextIteration()
    await pull.consume((messages) => {
      if (String(messages.at(-1)) === 'last') pull.close()
    })
  })

  it('ends in consume as soon as its function aborts, and the next call is served', async () => {
    await push.sendMany(upTo(600))
    const controller = new AbortController()
    const batchSizes: number[] = []
    const deliver = (messages: Buffer[][]): void => {
      batchSizes.push(messages.length)
      controller.abort()
      throw new Error('after the abort')
    }
    const consuming = codeOf(pull.consume(deliver, { signal: controller.signal }))
    assert.deepEqual([Number(await pull.receive())], batchSizes)
    await consuming
  })

  it('works with once of node:events for the events of a socket', async () => {
    const connected = once(push.events as unknown as NodeJS.EventEmitter, 'connect')
    await join(pull, push)
    assert.equal((await connected)[0].type, 'connect')
  })

  it('lets timers run after a few messages that take long to handle', async () => {
    await push.sendMany(upTo(500))
    let hasFired = false
    setTimeout(() => {
      hasFired = true
    })
    let handled = 0
    for (; !hasFired; handled++) {
      await pull.receive()
      work(2)
    }
    assert.ok(handled < 50, `a timer waited for ${handled} messages`)
  })

  it('for the budget does not make trySend refuse a message', async () => {
    const publisher = open(new Publisher())
    const sends = upTo(600).map((index) => publisher.send(index))
    assert.equal(publisher.trySend('more'), true)
    await publisher.send('at once', { timeout: 0 })
    await Promise.all(sends)
  })
})
