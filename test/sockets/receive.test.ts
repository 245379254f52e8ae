import assert from 'node:assert/strict'
import { getEventListeners } from 'node:events'
import {
  Dealer,
  Pair,
  Publisher,
  Pull,
  Push,
  Reply,
  Request,
  Router,
  Subscriber,
  XPublisher,
} from '../../src/sockets/classes/index.ts'
import { closeAll, codeOf, freeAddress, join, nextIteration, open, transports, upTo } from './ends.ts'

async function pipeline(transport: (typeof transports)[number] = 'tcp'): Promise<[Pull, Push]> {
  const [pull, push] = [open(new Pull({ concurrentReceives: true })), open(new Push())]
  await join(pull, push, transport)
  return [pull, push]
}

describe('receive', () => {
  afterEach(closeAll)

  it('resolves calls in order', async () => {
    const [pull, push] = await pipeline()
    const order: number[] = []
    const received = upTo(3000).map(async (index) => {
      const [frame] = await pull.receive()
      order.push(index)
      return Number(frame)
    })
    assert.equal(pull.tryReceive(), null)
    for (const index of upTo(3000)) await push.send(index)
    assert.deepEqual(await Promise.all(received), upTo(3000))
    assert.deepEqual(order, upTo(3000))
  })

  it('still resolves after a failed bind, unbind, connect or disconnect', async () => {
    const [pull, push] = await pipeline('inproc')
    const failures: (() => void)[] = [
      () => pull.bindSync('tcp://192.0.2.1:5'),
      () => pull.unbindSync('tcp://127.0.0.1:5'),
      () => pull.connect('tcp://no-port'),
      () => pull.disconnect('tcp://127.0.0.1:5'),
    ]
    for (const [index, fail] of failures.entries()) {
      const received = pull.receive({ timeout: 10_000 })
      await nextIteration()
      await push.send(index)
      assert.throws(fail)
      assert.deepEqual((await received).map(String), [String(index)])
    }
  })

  it('preserves message boundaries across slabs and batches', async () => {
    const [pull, push] = await pipeline()
    const messages = upTo(700).map((index) =>
      upTo(1 + ((index * 7) % 13)).map((part) =>
        Buffer.alloc((index * 131 + part * 977) % 5000, index + part),
      ),
    )
    const sent = Promise.all(messages.map((each) => push.send(each)))
    for (const each of messages) assert.deepEqual(await pull.receive(), each)
    await sent
  })

  it('returns buffers that later messages do not overwrite', async () => {
    const [pull, push] = await pipeline()
    const kept: Buffer[] = []
    for (const index of upTo(2000)) {
      await push.send(Buffer.alloc(100, index))
      kept.push(...(await pull.receive()))
    }
    for (const index of upTo(2000)) assert.deepEqual(kept[index], Buffer.alloc(100, index))
    kept[0]?.fill(255)
    assert.deepEqual(kept[1], Buffer.alloc(100, 1))
  })

  it('gives each inproc subscriber its own copy of a large frame', async () => {
    const publisher = open(new XPublisher({ verbosity: 'allSubs' }))
    const subscribers = upTo(2).map(() => open(new Subscriber()))
    const address = await publisher.bind(freeAddress('inproc'))
    for (const each of subscribers) {
      each.subscribe('')
      each.connect(address)
      await publisher.receive()
    }
    await publisher.send(Buffer.alloc(100_000, 1))
    const [first, second] = await Promise.all(subscribers.map(async (each) => (await each.receive())[0]))
    first?.fill(2)
    assert.deepEqual(second, Buffer.alloc(100_000, 1))
  })

  it('rejects with EAGAIN on timeout, without consuming a message', async () => {
    const [pull, push] = await pipeline('inproc')
    pull.receiveTimeout = 10
    assert.equal(await codeOf(pull.receive()), 'EAGAIN')
    assert.equal(await codeOf(pull.receive({ timeout: 0 })), 'EAGAIN')
    pull.receiveTimeout = 0
    assert.equal(await codeOf(pull.receive()), 'EAGAIN')
    const [first, second, third] = [
      pull.receive({ timeout: -1 }),
      codeOf(pull.receive({ timeout: 1 })),
      pull.receive({ timeout: 30_000 }),
    ]
    assert.equal(await second, 'EAGAIN')
    await push.send('1')
    await push.send('2')
    assert.deepEqual([String(await first), String(await third)], ['1', '2'])
  })

  it('rejects with the abort reason at every stage, without consuming a message', async () => {
    const [pull, push] = await pipeline()
    const reason = new Error('enough')
    await push.send('kept')
    await assert.rejects(pull.receive({ signal: AbortSignal.abort(reason) }), reason)
    assert.equal(String(await pull.receive()), 'kept')
    const controller = new AbortController()
    const { signal } = controller
    const [first, second, third] = [pull.receive(), pull.receive({ signal, timeout: 30_000 }), pull.receive()]
    controller.abort(reason)
    await assert.rejects(second, reason)
    await push.send('1')
    await push.send('2')
    assert.deepEqual([String(await first), String(await third)], ['1', '2'])
    const late = new AbortController()
    const fourth = pull.receive({ signal: late.signal })
    await push.send('3')
    assert.equal(String(await fourth), '3')
    late.abort(reason)
    await push.send('4')
    assert.equal(String(await pull.receive()), '4')
  })

  it('settles once when abort, timeout and message coincide', async () => {
    const [pull, push] = await pipeline('inproc')
    const counts = { received: 0, aborted: 0 }
    for (const index of upTo(300)) {
      const controller = new AbortController()
      const waiting = pull.receive({ signal: controller.signal, timeout: index % 3 })
      const sent = push.send('x')
      setImmediate(() => controller.abort())
      await waiting.then(
        () => counts.received++,
        () => counts.aborted++,
      )
      await sent
    }
    while (pull.tryReceive()) counts.received++
    assert.equal(counts.received, 300)
  })

  it('supports thousands of calls with a shared signal or their own timeouts', async () => {
    const [pull] = await pipeline('inproc')
    const controller = new AbortController()
    const waiting = upTo(5000).map((index) =>
      codeOf(pull.receive(index % 2 ? { signal: controller.signal } : { timeout: index % 50 })),
    )
    setTimeout(() => controller.abort(), 20)
    const codes = await Promise.all(waiting)
    assert.equal(codes.filter((each) => each === 'EAGAIN').length, 2500)
    assert.equal(pull.readable, false)
  })

  it('consumes no message for an iterator that has returned', async () => {
    const [pull, push] = await pipeline()
    for (const iteration of [pull[Symbol.asyncIterator](), pull.batches(5)]) {
      const waiting = iteration.next()
      assert.deepEqual(await iteration.return?.(), { value: undefined, done: true })
      assert.deepEqual(await waiting, { value: undefined, done: true })
    }
    await push.send('kept')
    assert.equal(String(await pull.receive()), 'kept')
  })

  it('can reuse an iterator that has returned', async () => {
    const [pull, push] = await pipeline()
    const iteration = pull[Symbol.asyncIterator]()
    await iteration.return?.()
    const waiting = iteration.next()
    await push.send('again')
    assert.equal(String((await waiting).value), 'again')
  })

  it('rejects a batch receive if its AbortSignal is aborted or its timeout expires', async () => {
    const [pull] = await pipeline()
    const controller = new AbortController()
    const aborted = codeOf(pull.batches(5, { signal: controller.signal }).next())
    controller.abort(Object.assign(new Error('enough'), { code: 'ENOUGH' }))
    assert.equal(await aborted, 'ENOUGH')
    assert.equal(await codeOf(pull.batches(5, { timeout: 5 }).next()), 'EAGAIN')
    assert.throws(() => pull.batches(0), { code: 'ERR_OUT_OF_RANGE' })
    assert.throws(() => pull.batches(5, { timeout: 'long' as never }), { code: 'ERR_INVALID_ARG_TYPE' })
  })

  it('leaves no listener on a signal that was not aborted', async () => {
    const [pull, push] = await pipeline()
    const { signal } = new AbortController()
    const both = AbortSignal.any([signal, AbortSignal.timeout(60_000)])
    for (const each of [signal, both]) {
      const waiting = [pull.receive({ signal: each }), pull.receive({ signal: each })]
      assert.equal(getEventListeners(each, 'abort').length, 1)
      await push.sendMany(['1', '2'])
      await Promise.all(waiting)
      assert.equal(getEventListeners(each, 'abort').length, 0)
    }
  })

  it('rejects pending calls on close(), and later calls with EBADF', async () => {
    const [pull, push] = await pipeline()
    const waiting = upTo(100).map(() => codeOf(pull.receive()))
    const iteration = pull[Symbol.asyncIterator]().next()
    const batch = pull.batches().next()
    pull.close()
    assert.deepEqual(new Set(await Promise.all(waiting)), new Set(['EAGAIN']))
    assert.deepEqual(await iteration, { value: undefined, done: true })
    assert.deepEqual(await batch, { value: undefined, done: true })
    assert.equal(await codeOf(pull.receive()), 'EBADF')
    assert.equal(await codeOf(pull.receiveMany(5)), 'EBADF')
    assert.equal(await codeOf(pull.receiveInto(new Uint8Array(5))), 'EBADF')
    assert.equal(await codeOf(pull.receiveJson()), 'EBADF')
    assert.throws(() => pull.tryReceive(), { code: 'EBADF' })
    assert.deepEqual(await pull[Symbol.asyncIterator]().next(), { value: undefined, done: true })
    assert.equal(pull.readable, false)
    push.close()
  })

  it('survives an option getter that closes the socket', async () => {
    const [pull] = await pipeline()
    const options = Object.defineProperty({}, 'timeout', { get: () => pull.close() ?? 5 })
    assert.equal(await codeOf(pull.receive(options)), 'EBADF')
  })

  it('ends iterations when the socket is closed between two messages', async () => {
    const [pull, push] = await pipeline()
    for (const index of upTo(10)) await push.send(index)
    const seen: number[] = []
    for await (const [frame] of pull) {
      seen.push(Number(frame))
      if (seen.length === 3) pull.close()
    }
    assert.deepEqual(seen, [0, 1, 2])
  })

  it('continues after a break from an iteration', async () => {
    const [pull, push] = await pipeline()
    for (const index of upTo(4)) await push.send(index)
    for await (const [frame] of pull) if (Number(frame) === 1) break
    assert.equal(pull.closed, false)
    assert.equal(String(await pull.receive()), '2')
  })

  it('throws EFSM from a for await loop that receives out of turn', async () => {
    const reply = open(new Reply({ receiveTimeout: 0 }))
    const request = open(new Request({ linger: 0 }))
    await join(reply, request, 'inproc')
    await request.send('question')
    await assert.rejects(
      async () => {
        for await (const _ of reply) assert.ok(_)
      },
      { code: 'EFSM' },
    )
  })

  it('rejects with EFSM if a Request or Reply receives out of turn with a timeout of 0', async () => {
    const [reply, request] = [open(new Reply()), open(new Request())]
    await join(reply, request, 'inproc')
    assert.equal(await codeOf(request.receive({ timeout: 0 })), 'EFSM')
    assert.throws(() => request.tryReceive(), { code: 'EFSM' })
    assert.equal(await codeOf(reply.send('nobody asked')), 'EFSM')
    await request.send('question')
    assert.deepEqual((await reply.receive()).map(String), ['question'])
    assert.equal(await codeOf(reply.receiveInto(Buffer.alloc(9), { timeout: 0 })), 'EFSM')
    assert.equal(await codeOf(reply.receive({ timeout: 1 })), 'EAGAIN')
    await reply.send('answer')
    assert.deepEqual((await request.receive()).map(String), ['answer'])
  })

  it('ignores late replies with relaxed and correlate', async () => {
    const router = open(new Router())
    const request = open(new Request({ relaxed: true, correlate: true, linger: 0 }))
    await join(router, request)
    await request.send('first')
    const first = await router.receive()
    assert.equal(await codeOf(request.receive({ timeout: 1 })), 'EAGAIN')
    await request.send('second')
    const second = await router.receive()
    await router.send([...first.slice(0, -1), 'late'])
    await router.send([...second.slice(0, -1), 'in time'])
    assert.equal(String(await request.receive()), 'in time')
  })

  it('resolves receiveMany() with the messages received before an error', async () => {
    const [reply, request] = [open(new Reply({ linger: 0 })), open(new Request({ linger: 0 }))]
    await join(reply, request, 'inproc')
    await request.send('question')
    assert.deepEqual((await reply.receiveMany(5)).flat().map(String), ['question'])
    assert.equal(await codeOf(reply.receiveMany(5, { timeout: 0 })), 'EFSM')
  })

  it('keeps the message order when receive methods are mixed', async () => {
    const [pull, push] = await pipeline()
    for (const index of upTo(2000)) await push.send(index)
    const seen: number[] = []
    const note = (messages: Buffer[][]) => seen.push(...messages.map(([frame]) => Number(frame)))
    const ways = [
      async () => note([await pull.receive()]),
      async () => note(await pull.receiveMany(7)),
      async () => note([pull.tryReceive() ?? []].filter((each) => each.length > 0)),
      async () => note([(await pull[Symbol.asyncIterator]().next()).value ?? []]),
      async () => note((await pull.batches(3).next()).value ?? []),
    ]
    for (let step = 0; seen.length < 2000; step++) await ways[step % ways.length]?.()
    assert.deepEqual(seen, upTo(2000))
  })

  for (const [name, make] of [
    ['PAIR', () => [open(new Pair()), open(new Pair())]],
    ['DEALER', () => [open(new Dealer()), open(new Dealer())]],
  ] as [string, () => [Pair, Pair]][]) {
    for (const transport of transports) {
      it(`misses no message on a ${name} that sends at the same time, over ${transport}`, async () => {
        const [one, other] = make()
        await join(one, other, transport)
        const receive = async (socket: Pair) => {
          for (const index of upTo(3000)) assert.equal(Number((await socket.receive())[0]), index)
        }
        const send = async (socket: Pair) => {
          for (const index of upTo(3000)) {
            await socket.send(index)
            if (index % 100 === 0) await nextIteration()
          }
        }
        await Promise.all([receive(one), receive(other), send(one), send(other)])
      })
    }
  }

  it('misses no message on a Router that sends at the same time', async () => {
    const router = open(new Router())
    const dealers = upTo(5).map(() => open(new Dealer()))
    const address = await router.bind('tcp://127.0.0.1:*')
    for (const each of dealers) each.connect(address)
    const echo = (async () => {
      for await (const message of router) void router.send(message)
    })()
    await Promise.all(
      dealers.map(async (dealer) => {
        for (const index of upTo(500)) {
          const answer = dealer.receive()
          await dealer.send(index)
          assert.equal(Number((await answer)[0]), index)
        }
      }),
    )
    router.close()
    await echo
  })

  it('delivers to each subscriber only its topics', async () => {
    const publisher = open(new Publisher({ sendHighWaterMark: 0 }))
    const subscribers = upTo(3).map(() => open(new Subscriber({ receiveHighWaterMark: 0 })))
    const address = await publisher.bind('tcp://127.0.0.1:*')
    subscribers.forEach((each, index) => {
      each.subscribe(`only ${index}`, 'all')
      each.connect(address)
    })
    const arrived = subscribers.map((each) => each.receive())
    let ready = false
    void Promise.all(arrived).then(() => {
      ready = true
    })
    while (!ready) {
      await publisher.send('all')
      await nextIteration()
    }
    for (const index of upTo(3)) await publisher.send(`only ${index}`)
    await publisher.send('nobody')
    await publisher.send('all end')
    for (const [index, each] of subscribers.entries()) {
      let text = 'all'
      while (text === 'all') text = String(await each.receive())
      assert.equal(text, `only ${index}`)
      assert.equal(String(await each.receive()), 'all end')
    }
  })

  for (const [name, read] of [
    ['receive', async (pull: Pull) => void (await pull.receive())],
    ['batches', async (pull: Pull) => void (await pull.receiveMany(1_000_000))],
  ] as const) {
    it(`does not starve timers under a flood: ${name}`, async () => {
      const [pull, push] = await pipeline('inproc')
      // Measure CPU time, because other processes can delay this one indefinitely
      const worked = () => process.cpuUsage().user / 1000
      let [ticks, ended, longest, last] = [0, false, 0, worked()]
      const tick = () => {
        const now = worked()
        ;[longest, last] = [Math.max(longest, now - last), now]
        if (++ticks < 20) setTimeout(tick, 1)
        else ended = true
      }
      setTimeout(tick, 1)
      const feed = (async () => {
        while (!ended) await push.send('x')
        // Send one more message, because the reader may have emptied the queue and be waiting
        await push.send('last')
      })()
      while (!ended) await read(pull)
      assert.ok(longest < 500, `a timer had to wait for ${longest} ms of work`)
      push.close()
      await feed.catch(() => undefined)
    })
  }
})

describe('with a backlog,', () => {
  afterEach(closeAll)

  async function withBacklog(count: number): Promise<Pull> {
    const [pull, push] = [open(new Pull()), open(new Push())]
    await join(pull, push, 'inproc')
    await push.sendMany(upTo(count))
    return pull
  }

  it('receiveMany and batches can leave messages that have arrived', async () => {
    const pull = await withBacklog(2000)
    await pull.receiveMany(2000)
    await pull.batches(2000).next()
    assert.ok(pull.readable)
  })

  it('tryReceive has no limit for one event loop iteration', async () => {
    const pull = await withBacklog(2000)
    assert.ok(upTo(2000).every(() => pull.tryReceive()))
  })

  it('receiveInto takes a message that does not fit, and puts it into the error', async () => {
    const pull = await withBacklog(1)
    await assert.rejects(pull.receiveInto(Buffer.alloc(0)), { code: 'EMSGSIZE', frames: [Buffer.from('0')] })
    assert.equal(pull.readable, false)
  })

  it('iterating a closed socket ends without an error', async () => {
    const pull = await withBacklog(1)
    pull.close()
    for (const each of [pull.batches(), pull[Symbol.asyncIterator]()]) assert.ok((await each.next()).done)
  })
})
