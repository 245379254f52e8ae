// A receiver whose senders have ended takes no work of the next run, however far behind it is.

import assert from 'node:assert/strict'
import { Pull, Push } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'
import { until } from '../helpers/until.ts'
import { closeAll, eventsOf, nextEvent, open, upTo } from './ends.ts'

const tasksOf = (run: string): string[] => upTo(500).map((index) => `${run} ${index}`)

function collect(pull: Pull): Promise<string[]> {
  return Array.fromAsync(pull, String)
}

/** Resolves when a connection of the socket ends, and rejects if one finishes its handshake first. */
function refusalOf(push: Push): Promise<unknown> {
  return new Promise((resolve, reject) => {
    eventsOf(push).once('disconnect', resolve)
    eventsOf(push).once('handshake', () =>
      reject(new Error("the first run's receiver has accepted the sender")),
    )
  })
}

describePatched('a receiver that is still busy with its run', () => {
  afterEach(closeAll)

  for (const binder of ['sender', 'receiver'])
    it(`leaves the next run to its own receiver, if the ${binder} binds`, async () => {
      const address = `tcp://127.0.0.1:${await freePort('tcp')}`
      const attach = async (socket: Push | Pull): Promise<void> => {
        if (socket instanceof Push === (binder === 'sender')) await socket.bind(address)
        else socket.connect(address)
      }
      const [busy, first] = [open(new Pull({ senders: 1 })), open(new Push())]
      const hasFirstLeft = nextEvent(busy, 'disconnect')
      await attach(busy)
      await attach(first)
      await first.sendMany(tasksOf('first'))
      await first.end()
      await hasFirstLeft

      const second = open(new Push())
      const refusal = refusalOf(second)
      await attach(second)
      const sending = second.sendMany(tasksOf('second')).then(() => second.end())
      await refusal
      assert.deepEqual(await collect(busy), tasksOf('first'))

      const next = open(new Pull({ senders: 1 }))
      await attach(next)
      assert.deepEqual(await collect(next), tasksOf('second'))
      await sending
    })

  it('refuses the next run although the mark is still behind its full queue', async () => {
    const busy = open(new Pull({ senders: 1, receiveHighWaterMark: 10 }))
    const address = await busy.bind('tcp://127.0.0.1:*')
    const [first, second] = [open(new Push()), open(new Push())]
    first.connect(address)
    await first.sendMany(tasksOf('first'))
    await first.end()

    const refusal = refusalOf(second)
    second.connect(address)
    await second.sendMany(tasksOf('second'))
    await refusal
    assert.deepEqual(await collect(busy), tasksOf('first'))
  })
})

describePatched('a receiver whose sender is still running', () => {
  afterEach(closeAll)

  for (const binder of ['sender', 'receiver'])
    it(`accepts a further sender once it has caught up, if the ${binder} binds`, async () => {
      const pull = open(new Pull({ senders: 1, receiveHighWaterMark: 10 }))
      const [first, further] = [open(new Push()), open(new Push())]
      const address = await pull.bind('tcp://127.0.0.1:*')
      first.connect(address)
      await first.sendMany(tasksOf('first'))
      await until(() => pull.readable)

      const refusal = nextEvent(further, 'disconnect')
      if (binder === 'sender') pull.connect(await further.bind('tcp://127.0.0.1:*'))
      else further.connect(address)
      await refusal

      const received = collect(pull)
      await further.sendMany(tasksOf('further'))
      await further.end()
      await first.end()
      assert.deepEqual((await received).sort(), [...tasksOf('first'), ...tasksOf('further')].sort())
    })
})
