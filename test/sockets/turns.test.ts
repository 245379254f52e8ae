import assert from 'node:assert/strict'
import { Pull, Push } from '../../src/sockets/classes/index.ts'
import { freezeClock } from '../helpers/frozen-clock.ts'
import { closeAll, join, nextIteration, open, upTo } from './ends.ts'

describe('an event loop iteration with asynchronous sockets', () => {
  /** Counts the messages of `size` bytes that are sent and received before an immediate runs. */
  async function messagesInOneTurn(size: number, most: number): Promise<number> {
    using pull = new Pull({ receiveTimeout: 30_000 })
    using push = new Push({ sendTimeout: 30_000 })
    push.connect(await pull.bind('tcp://127.0.0.1:*'))
    await push.send('connected')
    await pull.receive()
    const data = Buffer.alloc(size)
    let over = false
    let messages = 0
    setImmediate(() => {
      over = true
    })
    while (!over && messages < most) {
      await push.send(data)
      messages++
    }
    for (let received = 0; received < messages; received++) await pull.receive()
    return messages
  }

  it('ends after a few messages of 1 MiB', async () => {
    assert.ok((await messagesInOneTurn(2 ** 20, 100)) < 10)
  })

  it('ends after a few hundred small messages', async () => {
    using _clock = freezeClock()
    const messages = await messagesInOneTurn(1, 2000)
    assert.ok(messages > 50 && messages < 2000, `${messages} messages`)
  })

  it('does not get longer when a hundred sockets are flooded', async () => {
    let sent = 0
    let over = false
    const flood = async (): Promise<void> => {
      const [pull, push] = [open(new Pull()), open(new Push())]
      await join(pull, push, 'inproc')
      const received = pull.batches()
      while (!over) {
        for (let ahead = 0; ahead < 500; ahead++, sent++) await push.send('x')
        for (let behind = 500; behind > 0;) behind -= (await received.next()).value?.length ?? 0
      }
    }
    const floods = upTo(50).map(flood)
    const turns: number[] = []
    for (const _ of upTo(40)) {
      const before = sent
      await nextIteration()
      turns.push(sent - before)
    }
    over = true
    await Promise.all(floods)
    closeAll()
    // Skip the first iterations, in which the number of busy sockets is not known yet
    const most = Math.max(...turns.slice(10))
    assert.ok(most > 0 && most < 6000, `${turns} messages`)
  })
})
