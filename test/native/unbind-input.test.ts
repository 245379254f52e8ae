// `unbind` keeps the messages that the receiver's system has acknowledged, also beyond the high-water mark.

import assert from 'node:assert/strict'
import { Dealer, Pull, Push, Router } from '../../src/index.ts'
import { isLinux } from '../helpers/linux.ts'
import { describePatched } from '../helpers/patched.ts'
import { closeAll, codeOf, join, nextEvent, open, upTo } from '../sockets/ends.ts'

const TASKS = upTo(3000).map(String)

async function receiveBodies(receiver: Pull | Router, count: number): Promise<string[]> {
  const bodies: string[] = []
  while (bodies.length < count) bodies.push(String((await receiver.receive({ timeout: 30_000 })).at(-1)))
  return bodies
}

if (isLinux)
  describePatched('a receiver that unbinds while it is behind', () => {
    afterEach(closeAll)

    it('gets the messages of a Push whose end has resolved', async () => {
      const [pull, push] = [open(new Pull()), open(new Push())]
      const address = await join(pull, push)
      await push.sendMany(TASKS)
      await push.end()

      await pull.unbind(address)
      assert.deepEqual(await receiveBodies(pull, TASKS.length), TASKS)
    })

    it('gets them if it has sent replies, too', async () => {
      const [router, dealer] = [open(new Router()), open(new Dealer())]
      const address = await join(router, dealer)
      await dealer.send('hello')
      await router.send(await router.receive())
      await dealer.receive()
      await dealer.sendMany(TASKS)
      await dealer.end()

      await router.unbind(address)
      assert.deepEqual(await receiveBodies(router, TASKS.length), TASKS)
    })

    it('ends its loop with the mark behind them', async () => {
      const [pull, push] = [open(new Pull({ senders: 1 })), open(new Push())]
      const address = await join(pull, push)
      await push.sendMany(TASKS)
      await push.end()

      await pull.unbind(address)
      assert.deepEqual(await Array.fromAsync(pull, String), TASKS)
    })

    for (const transport of ['tcp', 'ipc'] as const)
      it(`gets everything from a steady sender over ${transport}, or that sender's end rejects`, async () => {
        const [pull, push] = [open(new Pull()), open(new Push({ immediate: true }))]
        const address = await join(pull, push, transport)
        const hasLeft = nextEvent(push, 'disconnect')
        await push.sendMany(TASKS.slice(0, 1500))

        let sent = 1500
        const unbinding = pull.unbind(address)
        while (sent < TASKS.length && push.trySend(String(sent))) sent++
        await Promise.all([unbinding, hasLeft])
        const code = await codeOf(push.end({ timeout: 100 }))
        const draining = pull.drain()
        const received = await Array.fromAsync(pull, String)
        await draining
        assert.deepEqual(received, TASKS.slice(0, code === 'ECONNRESET' ? received.length : sent))
      })
  })
