// The receiver's side of a pipeline's end: `senders`, `endOnLeave`, `drain` and `waitForPeers`.

import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import { Gather, Scatter } from '../../src/draft.ts'
import * as czmq from '../../src/index.ts'
import {
  Pull,
  Push,
  poll,
  readableStream,
  toReadable,
  types,
  zctx,
  zmq,
  zsocket,
  zstr,
} from '../../src/index.ts'
import { collectUntil } from '../helpers/gc.ts'
import { describePatched, isPatched } from '../helpers/patched.ts'
import { failOnUnhandledRejections } from '../helpers/rejections.ts'
import { describeIf } from '../helpers/skip.ts'
import { until } from '../helpers/until.ts'
import { closeAll, eventsOf, freeAddress, join, open, transports, upTo } from './ends.ts'

const LOST = {
  code: 'ECONNRESET',
  message:
    /Pull \((bound|connecting) to .+\) may lack .* has left before its end\. Look at that sender.*endOnLeave/,
}
const TASKS = upTo(300).map(String)

type Reader = (pull: Pull, take: (frame: unknown) => void) => Promise<void>

/** Each way to receive until the socket ends. */
const READERS: Record<string, Reader> = {
  'for await': async (pull, take) => {
    for await (const [frame] of pull) take(frame)
  },
  json: async (pull, take) => {
    for await (const { value } of pull.json()) take(value)
  },
  batches: async (pull, take) => {
    for await (const batch of pull.batches()) for (const [frame] of batch) take(frame)
  },
  consume: (pull, take) => pull.consume((batch) => batch.map(([frame]) => take(frame))),
  poll: async (pull, take) => {
    for await (const { socket } of poll([pull])) take(socket.tryReceive()?.[0])
  },
  toReadable: async (pull, take) => {
    for await (const [frame] of toReadable(pull, { highWaterMark: 16 })) take(frame)
  },
  readableStream: async (pull, take) => {
    for await (const [frame] of readableStream(pull, { highWaterMark: 16 })) take(frame)
  },
}

async function connect(
  pull: Pull,
  count = 1,
  transport: (typeof transports)[number] = 'tcp',
): Promise<Push[]> {
  const address = await pull.bind(freeAddress(transport))
  const senders = upTo(count).map(() => open(new Push()))
  for (const each of senders) each.connect(address)
  await pull.waitForPeers(count)
  return senders
}

async function pair(options: Partial<czmq.SendersOptions>): Promise<[Pull, Push]> {
  const pull = open(new Pull(options))
  const [push] = await connect(pull)
  return [pull, push as Push]
}

describePatched('the option senders', () => {
  afterEach(closeAll)

  for (const [name, read] of Object.entries(READERS)) {
    it(`ends ${name} after the last message`, async () => {
      const [pull, push] = await pair({ senders: 1 })
      const seen: string[] = []
      await Promise.all([
        read(pull, (each) => seen.push(String(each))),
        push.sendMany(TASKS).then(() => push.end()),
      ])
      assert.deepEqual([seen, pull.closed], [TASKS, true])
      await pull.drain()
    })

    it(`fails ${name} after the queued messages, if a sender only closes`, async () => {
      const [pull, push] = await pair({ senders: 2 })
      await push.sendMany(TASKS)
      push.close()
      const seen: string[] = []
      await assert.rejects(
        read(pull, (each) => seen.push(String(each))),
        LOST,
      )
      assert.deepEqual(seen, TASKS)
      await assert.rejects(pull.drain(), LOST)
      await assert.rejects(pull.receive(), LOST)
    })

    it(`fails ${name} after an early close`, async () => {
      const [pull, push] = await pair({ senders: 1 })
      await push.send('1')
      await assert.rejects(
        read(pull, () => pull.close()),
        { code: 'ECONNABORTED' },
      )
    })
  }

  for (const transport of transports) {
    it(`counts senders that come in turn, even empty ones, over ${transport}`, async () => {
      const pull = open(new Pull({ senders: 3 }))
      const address = await pull.bind(freeAddress(transport))
      const received = Array.fromAsync(pull)
      for (const tasks of [TASKS, [], TASKS]) {
        assert.ok(!pull.closed)
        const push = open(new Push())
        push.connect(address)
        await push.sendMany(tasks)
        await push.end()
      }
      assert.equal((await received).length, 2 * TASKS.length)
    })

    it(`also waits for a further sender that is connected, over ${transport}`, async () => {
      const pull = open(new Pull({ senders: 1 }))
      const senders = await connect(pull, 2, transport)
      for (const [index, push] of senders.entries()) {
        const receiving = pull.receive()
        await push.send(String(index))
        await push.end()
        assert.equal(String(await receiving), String(index))
      }
      assert.deepEqual(await Array.fromAsync(pull), [])
    })

    it(`takes a sender that leaves as ended with endOnLeave, over ${transport}`, async () => {
      const pull = open(new Pull({ senders: 2, endOnLeave: true }))
      for (const push of await connect(pull, 2, transport)) {
        await push.send('task')
        push.close()
      }
      assert.equal((await Array.fromAsync(pull)).length, 2)
    })

    it(`fails after its own disconnect, over ${transport}`, async () => {
      const [pull, push] = [open(new Pull({ senders: 1 })), open(new Push())]
      const address = await join(push, pull, transport)
      await pull.waitForPeers(1)
      pull.disconnect(address)
      await assert.rejects(Array.fromAsync(pull), { code: 'ECONNRESET' })
    })
  }

  it('fails although another sender keeps its queue full', async () => {
    const pull = open(new Pull({ senders: 2, receiveHighWaterMark: 10 }))
    const [flooding, lost] = (await connect(pull, 2)) as [Push, Push]
    lost.close()
    const reading = async (): Promise<void> => {
      for (;;) {
        while (flooding.trySend('task'));
        await pull.receive()
        await setImmediate()
      }
    }
    await assert.rejects(reading(), LOST)
  })

  it('throws from tryReceive, so that a loop that tests closed cannot miss the loss', async () => {
    const [pull, push] = await pair({ senders: 1 })
    push.close()
    await assert.rejects(
      until(() => pull.closed || pull.tryReceive() !== null),
      LOST,
    )
  })

  it('makes json throw after an abort', async () => {
    const [pull] = await pair({ senders: 1 })
    const stop = new AbortController()
    const reading = Array.fromAsync(pull.json({ signal: stop.signal }))
    stop.abort()
    await assert.rejects(reading, { name: 'AbortError' })
  })

  it('works for Gather and Scatter', async () => {
    const [gather, scatter] = [open(new Gather({ senders: 1 })), open(new Scatter())]
    await join(gather, scatter)
    await scatter.send('task')
    await scatter.end()
    assert.deepEqual((await Array.fromAsync(gather)).map(String), ['task'])
  })

  it('is refused by a Proxy and by Message.recv', async () => {
    const [pull, push] = await pair({ senders: 1 })
    const refusal = { code: 'ERR_INVALID_ARG_VALUE', message: /option senders/ }
    await assert.rejects(async () => new czmq.Proxy(pull, push).run(), refusal)
    await assert.rejects(types.Message.recv(pull), refusal)
  })

  it('checks its value, and must be set before bind', async () => {
    for (const senders of [-1, 1.5, 2 ** 31]) assert.throws(() => new Pull({ senders }), RangeError)
    assert.throws(() => new Pull({ senders: '1' as never }), TypeError)
    assert.throws(() => new Pull({ endOnLeave: 'no' as never }), TypeError)
    assert.throws(() => new Push({ senders: 1 } as never), TypeError)

    const [pull] = await pair({ senders: 2 })
    assert.deepEqual([pull.senders, pull.endOnLeave], [2, false])
    for (const late of [{ senders: 1 }, { endOnLeave: true }])
      assert.throws(() => Object.assign(pull, late), { code: 'EBUSY' })
  })

  it('leaves a borrowed handle without the option', async () => {
    using context = zctx.new()
    const handle = zsocket.new(context, zmq.PULL)
    const [pull, push] = [Pull.from(handle), open(new Push())]
    pull.senders = 1
    await join(pull, push)
    await push.end()
    await pull.waitForPeers(1)
    await until(() => pull.peers.length === 0)
    pull.close()
    assert.equal(zstr.recvNowait(handle), null)
  })

  it('does not keep an unused socket from being garbage-collected', async () => {
    const reference = new WeakRef(new Pull({ senders: 1 }))
    await collectUntil(() => reference.deref() === undefined)
  })
})

describePatched('the error for a lost sender', () => {
  afterEach(closeAll)

  it('names the address of that sender', async () => {
    const pull = open(new Pull({ senders: 2 }))
    const push = open(new Push())
    await join(pull, push)
    const [peer] = await pull.waitForPeers(1)
    await push.waitForPeers(1)
    push.close()
    await assert.rejects(pull.receive(), ({ message }) =>
      message.includes(`the sender at ${peer?.address} has left`),
    )
  })
})

describePatched('drain, after a sender has left without end,', () => {
  afterEach(closeAll)

  it('serves the other senders, and then fails with the loops', async () => {
    failOnUnhandledRejections()
    const pull = open(new Pull())
    const [lost, healthy] = (await connect(pull, 2)) as [Push, Push]
    lost.close()
    await until(() => pull.peers.length === 1)
    const draining = pull.drain()
    const seen: string[] = []
    const reading = assert.rejects(
      READERS['for await']?.(pull, (each) => seen.push(String(each))) as Promise<void>,
      LOST,
    )

    await healthy.sendMany(TASKS)
    await healthy.end()
    await reading
    assert.deepEqual(seen, TASKS)
    // Node reports unhandled rejections before the next turn
    await setImmediate()
    await assert.rejects(draining, LOST)
  })

  it('fails the loop of a worker that drains at peer:leave', async () => {
    failOnUnhandledRejections()
    const [pull, push] = [open(new Pull()), open(new Push())]
    eventsOf(pull).on('peer:leave', () => void pull.drain())
    await join(push, pull)
    await push.send('task')
    push.close()
    await assert.rejects(Array.fromAsync(pull), LOST)
  })

  it('resolves with endOnLeave', async () => {
    const [pull, push] = await pair({ endOnLeave: true })
    push.close()
    await pull.drain()
  })

  it('is not called by a collector that neither counts nor drains', async () => {
    const pull = open(new Pull())
    const [lost, ended, last] = (await connect(pull, 3)) as [Push, Push, Push]
    lost.close()
    await ended.end()
    await until(() => pull.peers.length === 1)
    const receiving = pull.receive()
    await last.send('task')
    assert.equal(String(await receiving), 'task')
  })
})

describePatched("drain, after the receiver's own disconnect,", () => {
  afterEach(closeAll)

  async function disconnect(tasks: string[]): Promise<Pull> {
    const [pull, push] = [open(new Pull()), open(new Push())]
    const address = await join(push, pull)
    await Promise.all([pull.waitForPeers(1), push.sendMany(tasks)])
    await until(() => pull.readable || tasks.length === 0)
    pull.disconnect(address)
    return pull
  }

  it('resolves if nothing was queued', async () => {
    await (await disconnect([])).drain()
  })

  it('fails if that has discarded messages', async () => {
    await assert.rejects((await disconnect(TASKS)).drain(), { code: 'ECONNRESET', message: /discarded/ })
  })
})

describePatched("a Pull's waitForPeers", () => {
  afterEach(closeAll)

  it('counts a sender that has left, but not in a repeated call', async () => {
    const [pull, push] = [open(new Pull()), open(new Push())]
    await join(pull, push)
    await push.send('task')
    await push.end()
    await until(() => pull.readable && pull.peers.length === 0)
    assert.deepEqual(await pull.waitForPeers(1), [])
    await assert.rejects(pull.waitForPeers(1, { timeout: 0 }), { code: 'EAGAIN' })
  })
})

describeIf("a system's libzmq", !isPatched)("with a system's libzmq,", () => {
  it('senders and endOnLeave are refused by name', () => {
    assert.throws(() => new Pull({ senders: 1 }), { code: 'ENOTSUP', message: /senders/ })
    assert.throws(() => new Pull({ endOnLeave: true }), { code: 'ENOTSUP', message: /endOnLeave/ })
    new Pull({ senders: 0, endOnLeave: false }).close()
  })
})
