import assert from 'node:assert/strict'
import { once } from 'node:events'
import { join } from 'node:path'
import { Dealer } from 'czmq'
import { freshFolder } from '../../../test/helpers/folder.ts'
import { Forwarder } from '../../../test/helpers/forwarder.ts'
import { itWithSharedClock, resume, suspend } from '../../../test/helpers/shared-clock.ts'
import { until } from '../../../test/helpers/until.ts'
import {
  Busy,
  batch,
  behavior,
  Cancelled,
  ConnectionLost,
  type Context,
  type ContextOptions,
  call,
  current,
  type Daemon,
  expose,
  Gone,
  Moved,
  method,
  Nameserver,
  oneway,
  ping,
  provides,
  type Remote,
  RemoteError,
  release,
  ServiceNotAvailable,
  ServiceNotFound,
  SessionExpired,
  Timeout,
} from '../src/index.ts'
import { freeAddress } from './helpers/address.ts'
import { deferred, useFixtures } from './helpers/fixtures.ts'
import { type Program, startTypeScript } from './helpers/programs.ts'

interface Worker {
  pid(): number
  again(): number
  count(): number
  never(): Promise<void>
  later(milliseconds: number): Promise<number>
  busy(milliseconds: number): string
  ticks(): AsyncGenerator<number>
  run(name: string): Promise<void>
  stopped(): string[]
  remaining(): number
  ask(other: Remote<{ remaining(): number }>): Promise<number>
}

const SERVICE = join(import.meta.dirname, 'helpers/service.ts')
const HEARTBEAT = { interval: 200, timeout: 60_000 }
/** Only for tests with the shared clock, because a stalled process would exceed this timeout. */
const SHORT_HEARTBEAT = { interval: 200, timeout: 2000 }

describe('service failures', function () {
  this.timeout(180_000)
  const { context, also } = useFixtures()

  const program = (...args: string[]): Program => also(startTypeScript(SERVICE, args))
  const client = (options: ContextOptions = {}): Context =>
    context({ heartbeat: HEARTBEAT, patience: 300, ...options })

  it('when a service is killed, calls in flight fail at once, and new calls reach the restarted service', async () => {
    const first = program(await freeAddress())
    const address = await first.readLine()
    const com = client({ connectTimeout: 100_000 })
    const worker = com.connect<Worker>(address, 'com.foo.worker')
    await ping(worker)
    const basket = com.connect<{ add(): number }>(address, 'com.foo.basket')
    assert.deepEqual([await basket.add(), await basket.add()], [1, 2])
    const flying = [worker.never(), call(worker, { idempotent: true, timeout: 100_000 }).later(1)]
    const stream = worker.ticks()
    const iterator = stream[Symbol.asyncIterator]()
    assert.equal((await iterator.next()).value, 0)
    first.process.kill('SIGKILL')
    const [lost] = await Promise.allSettled(flying.slice(0, 1))
    assert(lost?.status === 'rejected' && lost.reason instanceof ConnectionLost)
    assert.equal(lost.reason.delivered, 'unknown')
    const waiting = call(worker, { timeout: 100_000 }).again()
    const adding = assert.rejects(async () => call(basket, { timeout: 100_000 }).add(), SessionExpired)
    const second = program(address)
    await second.readLine()
    assert.equal(await waiting, second.process.pid)
    await adding
    assert.deepEqual([await basket.add(), await basket.add()], [1, 2], 'in a session of the successor')
    await assert.rejects(async () => {
      for (;;) await iterator.next()
    }, ConnectionLost)
  })

  itWithSharedClock(
    'the heartbeat detects a service that is suspended, but does not treat a busy service as dead',
    async () => {
      const peer = program()
      const worker = client({ heartbeat: SHORT_HEARTBEAT }).connect<Worker>(
        await peer.readLine(),
        'com.foo.worker',
      )
      assert.equal(await worker.busy(2500), 'done')
      const flying = call(worker, { timeout: 60_000 }).never()
      await ping(worker)
      suspend(peer.process)
      await assert.rejects(async () => flying, ConnectionLost)
      resume(peer.process)
      assert.equal(await call(worker, { timeout: 60_000 }).pid(), peer.process.pid)
    },
  )

  it('a service that receives SIGTERM shuts down gracefully and unregisters', async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const peers = [program(await freeAddress(), names.address), program(await freeAddress(), names.address)]
    for (const each of peers) await each.readLine()
    const com = client({ nameserver: names.address, cache: 0 })
    const worker = await com.locate<Worker>('com.foo.worker', { balance: 'roundRobin' })
    const [one, two] = [await worker.pid(), await worker.pid()]
    assert.notEqual(one, two)
    const last = [worker.later(300), worker.later(300)]
    await Promise.all([ping(worker), ping(worker)])
    peers[0]?.process.kill('SIGTERM')
    assert.equal(await peers[0]?.waitForExit(), 0)
    assert.deepEqual(new Set(await Promise.all(last)), new Set([one, two]))
    assert.deepEqual([await worker.pid(), await worker.pid()], [peers[1]?.process.pid, peers[1]?.process.pid])
    // The service waits only briefly for the nameserver's reply before it exits
    await until(async () => (await com.lookup('com.foo.worker')).length === 1, { timeout: 30_000 })
  })

  it('when a service is killed, idempotent calls fail over to another instance', async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const peers = [program(await freeAddress(), names.address), program(await freeAddress(), names.address)]
    for (const each of peers) await each.readLine()
    const com = client({ nameserver: names.address })
    const worker = call(await com.locate<Worker>('com.foo.worker', { balance: 'roundRobin' }), {
      timeout: 60_000,
    })
    await Promise.all([worker.pid(), worker.pid()])
    peers[0]?.process.kill('SIGKILL')
    const answers = await Promise.all(Array.from({ length: 10 }, () => worker.again()))
    assert.deepEqual(new Set(answers), new Set([peers[1]?.process.pid]))
  })
})

describe('when one of several services is down', function () {
  this.timeout(180_000)
  const { daemon: start, context, also } = useFixtures()

  @provides('com.foo.cart')
  @behavior({ instance: 'session' })
  class Cart {
    #items = 0

    @method add(): number {
      return ++this.#items
    }
  }
  const threeOf = (cart: Remote<Cart>): Promise<number[]> => Promise.all([cart.add(), cart.add(), cart.add()])

  it('all calls of a session go to one live service, whichever service was tried first', async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 100 }))
    for (const service of ['/one', '/two']) {
      const daemon = await start({ nameserver: names.address, service })
      daemon.provide(Cart)
      await daemon.registered
    }
    const admin = context({ nameserver: names.address })
    await admin.nameserver().register(await freeAddress(), ['com.foo.cart'], '/crashed')
    // With three clients, each service is tried first once
    for (const _ of [1, 2, 3]) {
      const com = context({ nameserver: names.address, balance: 'roundRobin' })
      assert.deepEqual(await threeOf(await com.locate<Cart>('com.foo.cart')), [1, 2, 3])
    }
  })

  it('all calls of a session go to one service, even after every service refused the first call', async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 100 }))
    let isOpen = false
    const handshake = (): void => {
      if (!isOpen) throw new RemoteError('closed')
    }
    for (const service of ['/one', '/two']) {
      const daemon = await start({ nameserver: names.address, service, handshake })
      daemon.provide(Cart)
      await daemon.registered
    }
    const com = context({ nameserver: names.address, balance: 'roundRobin' })
    const cart = await com.locate<Cart>('com.foo.cart')
    await assert.rejects(async () => cart.add(), { message: 'closed' })
    isOpen = true
    assert.deepEqual(await threeOf(cart), [1, 2, 3])
  })

  it('calls go to the other services at once, although the dead service is still registered', async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const daemon = await start({ nameserver: names.address })
    daemon.provide('com.foo.desk', { who: () => 'the other' })
    await daemon.registered
    // As with the defaults, the call times out no later than the connection attempt
    const com = context({ nameserver: names.address, timeout: 60_000, connectTimeout: 60_000 })
    await com.nameserver().register(await freeAddress(), ['com.foo.desk'], '/com/foo/gone')
    const desk = await com.locate<{ who(): string }>('com.foo.desk', { balance: 'roundRobin' })
    assert.deepEqual(await Promise.all([1, 2, 3, 4].map(async () => desk.who())), Array(4).fill('the other'))
  })
})

/**
 * Repeats `giveUp` until the method has seen the abort. On a busy machine, a call can be abandoned before its
 * method starts.
 */
async function abortUntilSeen(
  worker: Remote<Worker>,
  name: string,
  giveUp: () => Promise<void>,
): Promise<void> {
  do {
    await giveUp()
    // An abandoned call ends in the event loop iteration that receives its cancellation
    await ping(worker)
  } while (!(await worker.stopped()).includes(name))
}

describe('a client, a nameserver and two services in separate processes', function () {
  this.timeout(180_000)
  const { context, also } = useFixtures()

  it('report timeouts, cancellations, overload, shutdown and unreachable peers with the matching errors', async () => {
    const names = also(
      startTypeScript(join(import.meta.dirname, 'helpers/nameserver.ts'), [await freeAddress()]),
    )
    const nameserver = await names.readLine()
    const com = context({ nameserver, heartbeat: HEARTBEAT, timeout: 60_000, cache: 0 })
    await assert.rejects(com.locate('com.foo.worker'), ServiceNotFound)
    const addresses = [await freeAddress(), await freeAddress()]
    const peers = addresses.map((each) => also(startTypeScript(SERVICE, [each, nameserver, '2'])))
    const [one, two] = peers as [Program, Program]
    const [place, other] = [await one.readLine(), await two.readLine()]
    const [first, second] = [place, other].map((each) => com.connect<Worker>(each, 'com.foo.worker')) as [
      Remote<Worker>,
      Remote<Worker>,
    ]
    const located = await com.locate<Worker>('com.foo.worker', { balance: 'random' })

    await first.ask(second)
    const late = abortUntilSeen(first, 'late', () =>
      assert.rejects(async () => call(first, { timeout: 2000 }).run('late'), Timeout),
    )
    // Without an inherited deadline, the nested call would have 5000 ms
    assert((await call(first, { timeout: 4000 }).ask(second)) <= 4000)
    await abortUntilSeen(first, 'left', async () => {
      const leaving = new AbortController()
      const left = assert.rejects(async () => call(first, { signal: leaving.signal }).run('left'), Cancelled)
      await ping(first)
      leaving.abort()
      await left
    })
    await late

    const end = new AbortController()
    const full = Array.from({ length: 4 }, () => call(located, { signal: end.signal }).run('full'))
    const ended = Promise.allSettled(full)
    // After two round trips to each service, the calls that one refused have reached the other
    for (const each of [first, second, first, second]) await ping(each)
    await assert.rejects(async () => located.pid(), Busy)
    end.abort()
    await ended
    // Abandoned calls end in the event loop iteration that receives their cancellation
    for (const each of [first, second]) await ping(each)

    const done = new AbortController()
    const last = assert.rejects(async () => call(first, { signal: done.signal }).run('last'), Cancelled)
    await ping(first)
    one.process.kill('SIGTERM')
    await assert.rejects(async () => {
      for (;;) await call(first, { retries: 0 }).pid()
    }, Moved)
    assert.equal(await located.pid(), two.process.pid)
    done.abort()
    await last
    assert.equal(await one.waitForExit(), 0)

    await names.close()
    assert.equal(await located.pid(), two.process.pid)
    const newcomer = context({ nameserver, connectTimeout: 300 })
    await assert.rejects(newcomer.locate('com.foo.worker'), ServiceNotAvailable)
    const gone = newcomer.connect<Worker>(place, 'com.foo.worker')
    await assert.rejects(async () => gone.pid(), { name: 'ServiceNotAvailable', delivered: false })
  })
})

describe('when a connection breaks', function () {
  this.timeout(180_000)
  const { daemon: start, context, also } = useFixtures()
  let daemon: Daemon
  let forwarder: Forwarder
  let through: string
  let worker: Remote<{
    count(): number
    gated(): Promise<number>
    tell(isHeld: boolean): unknown
    numbers(count: number): AsyncGenerator<number>
    large(): Buffer
    forever(): Promise<void>
  }>
  let gate = deferred()
  let calls = 0
  let left: string[] = []

  beforeEach(async () => {
    calls = 0
    left = []
    gate = deferred()
    daemon = await start({ heartbeat: HEARTBEAT, linger: 60_000 })
    const provided = {
      count: () => ++calls,
      gated: async () => {
        calls++
        await gate.promise
        return calls
      },
      tell: (isHeld: boolean) => {
        calls++
        forwarder.cut()
        return isHeld ? gate.promise : undefined
      },
      async *numbers(count: number) {
        try {
          for (let each = 0; each < count; each++) {
            if (each === 1000) await gate.promise
            yield each
          }
        } finally {
          left.push('stream')
        }
      },
      large: () => {
        calls++
        forwarder.cut()
        return Buffer.alloc(100_000)
      },
      forever: () => {
        calls++
        current().signal.addEventListener('abort', () => left.push('call'))
        return gate.promise
      },
    }
    daemon.provide('com.foo.worker', provided, { methods: { tell: { oneway: true } } })
    forwarder = also(new Forwarder(daemon.address))
    const com = context({ heartbeat: HEARTBEAT, patience: 60_000, timeout: 60_000 })
    through = await forwarder.start()
    worker = com.connect(through, 'com.foo.worker')
  })

  it('a running call gets its reply after reconnecting, and is not executed twice', async () => {
    const running = worker.gated()
    await until(() => calls === 1)
    forwarder.cut()
    gate.resolve()
    await until(() => daemon.statistics.running === 0)
    forwarder.restore()
    assert.equal(await running, 1)
    assert.equal(await worker.count(), 2)
    assert.equal(daemon.statistics.sessions, 1)
  })

  it('a call that carries the periodic acknowledgement (every 64th call) is not executed twice', async () => {
    while (calls < 63) await worker.count()
    const running = worker.gated()
    await until(() => calls === 64)
    gate.resolve()
    forwarder.cut()
    await until(() => daemon.statistics.running === 0)
    forwarder.restore()
    assert.equal(await running, 64)
    assert.equal(await worker.count(), 65)
  })

  it('a one-way call is not executed twice, whether it is still running or not', async () => {
    await worker.count()
    for (const isHeld of [false, true]) {
      const told = worker.tell(isHeld)
      await until(() => calls === (isHeld ? 3 : 2))
      // The forwarder runs in this process, so the reply cannot have passed before the connection was cut
      forwarder.restore()
      await told
    }
    gate.resolve()
    await until(() => daemon.statistics.running === 0)
    assert.equal(calls, 3)
  })

  it('a call whose reply was too large to cache fails with Gone, and is not executed twice', async () => {
    const answer = worker.large()
    await until(() => calls === 1)
    forwarder.restore()
    await assert.rejects(async () => answer, Gone)
    assert.equal(await worker.count(), 2)
  })

  it('a new call waits for the reconnection', async () => {
    assert.equal(await worker.count(), 1)
    forwarder.cut()
    const waiting = worker.count()
    forwarder.restore()
    assert.equal(await waiting, 2)
  })

  it('a stream resumes where it stopped', async () => {
    const seen: number[] = []
    for await (const each of worker.numbers(3000)) {
      seen.push(each)
      if (each !== 900) continue
      forwarder.cut()
      gate.resolve()
      setTimeout(() => forwarder.restore(), 50)
    }
    assert.deepEqual(
      seen,
      Array.from({ length: 3000 }, (_, index) => index),
    )
  })

  it('the service still ends the streams and calls that the client cancelled during the outage', async () => {
    const stream = await worker.numbers(3000)
    await stream.next()
    const giveUp = new AbortController()
    const running = call(worker, { signal: giveUp.signal }).forever()
    await until(() => calls === 1)
    forwarder.cut()
    // A ping that is sent before the client notices the outage fails with Timeout
    const isConnected = (): Promise<boolean> =>
      ping(worker, { timeout: 20 }).then(
        () => true,
        (error: unknown) => error instanceof Timeout,
      )
    while (await isConnected());
    await stream.return?.()
    giveUp.abort()
    await assert.rejects(async () => running, Cancelled)
    forwarder.restore()
    await until(() => left.length === 2)
    assert.deepEqual(left.sort(), ['call', 'stream'])
    gate.resolve()
  })

  it('cancellations and releases that were lost in transit are sent again', async () => {
    class Lender {
      @method lend(): object {
        return expose({ use: () => 1 })
      }

      [Symbol.dispose](): void {
        left.push('object')
      }
    }
    daemon.provide('com.foo.lender', Lender, { instance: 'percall' })
    const com = context({ heartbeat: HEARTBEAT, patience: 60_000, timeout: 60_000 })
    interface Both extends Lender {
      numbers(count: number): AsyncGenerator<number>
      forever(): Promise<void>
    }
    const lender = com.connect<Both>(through, 'com.foo.lender')
    const other = com.connect<Both>(through, 'com.foo.worker')
    const lent = await lender.lend()
    const stream = await other.numbers(3000)
    await stream.next()
    const giveUp = new AbortController()
    const running = call(other, { signal: giveUp.signal }).forever()
    await until(() => calls === 1)
    // The client has not noticed the outage yet, so all these messages are sent and lost
    forwarder.cut()
    release(lent)
    giveUp.abort()
    await stream.return?.()
    await assert.rejects(async () => running, Cancelled)
    forwarder.restore()
    await until(() => left.length === 3)
    assert.deepEqual(left.sort(), ['call', 'object', 'stream'])
    gate.resolve()
  })

  it('calls reject with ConnectionLost if the connection is not restored', async () => {
    const com = context({ heartbeat: HEARTBEAT, patience: 100 })
    const other = com.connect<{ gated(): Promise<number> }>(
      await also(new Forwarder(daemon.address)).start(),
      'com.foo.worker',
    )
    const running = other.gated()
    await until(() => calls === 1)
    await daemon.close()
    await assert.rejects(async () => running, ConnectionLost)
  })
})

describe('resources of a lost client', function () {
  this.timeout(180_000)
  const { daemon: start, also } = useFixtures()

  const ends = (signal: NodeJS.Signals) => async () => {
    const daemon = await start({ heartbeat: signal === 'SIGSTOP' ? SHORT_HEARTBEAT : HEARTBEAT, linger: 200 })
    const events: string[] = []
    daemon.provide('com.foo.tracker', {
      track: () => current().track({ close: () => events.push('released') }),
      async *endless() {
        try {
          for (;;) yield 1
        } finally {
          events.push('stream ended')
        }
      },
      never: () =>
        new Promise<void>((resolve) => {
          current().signal.addEventListener('abort', () => {
            events.push('aborted')
            resolve()
          })
        }),
    })
    const client = also(startTypeScript(join(import.meta.dirname, 'helpers/caller.ts'), [daemon.address]))
    assert.equal(await client.readLine(), 'ready')
    assert.deepEqual([daemon.statistics.sessions, daemon.statistics.running], [1, 1])
    if (signal === 'SIGSTOP') suspend(client.process)
    else client.process.kill(signal)
    await until(() => daemon.statistics.sessions === 0 && events.length === 5)
    assert.deepEqual(events.sort(), ['aborted', 'released', 'released', 'stream ended', 'stream ended'])
  }

  it('are all released when a client is killed', ends('SIGKILL'))
  itWithSharedClock('are all released when a client is suspended', ends('SIGSTOP'))
})

describe('when a daemon shuts down', function () {
  this.timeout(180_000)
  const { daemon: start, context, also } = useFixtures()
  const folder = freshFolder()

  it('new calls are refused, and running calls finish', async () => {
    const daemon = await start({ grace: 60_000 })
    const gate = deferred()
    daemon.provide('com.foo.gate', { wait: () => gate.promise.then(() => 'finished') })
    const proxy = context().connect<{ wait(): Promise<string> }>(daemon.address, 'com.foo.gate')
    const running = proxy.wait()
    await ping(proxy)
    const closing = daemon.close()
    await assert.rejects(async () => call(proxy, { retries: 0 }).wait(), Moved)
    gate.resolve()
    assert.equal(await running, 'finished')
    await closing
  })

  it('running one-way calls and streams are allowed to finish', async () => {
    const daemon = await start({ grace: 60_000 })
    const gate = deferred()
    let finished = 0
    daemon.provide('com.foo.gate', {
      wait: async () => {
        await gate.promise
        finished++
      },
      async *numbers() {
        for (let each = 0; each < 10; each++) {
          if (each === 8) await gate.promise
          yield each
        }
      },
    })
    const com = context()
    const proxy = com.connect<{ wait(): Promise<void>; numbers(): AsyncGenerator<number> }>(
      daemon.address,
      'com.foo.gate',
    )
    await ping(proxy)
    for (let each = 0; each < 5; each++) oneway(proxy).wait()
    const stream = await proxy.numbers()
    const seen = [(await stream.next()).value]
    const closing = daemon.close()
    await assert.rejects(async () => call(proxy, { retries: 0 }).numbers(), Moved)
    gate.resolve()
    for await (const each of stream) seen.push(each)
    await closing
    assert.deepEqual(seen, [0, 1, 2, 3, 4, 5, 6, 7, 8, 9])
    assert.equal(finished, 5)
  })

  it('a running call finishes if grace, timeout and connectTimeout are all Infinity', async () => {
    const forEver = Number.POSITIVE_INFINITY
    const daemon = await start({ grace: forEver })
    const gate = deferred()
    const target = { wait: () => gate.promise.then(() => 'finished') }
    daemon.provide('com.foo.gate', target)
    const com = context({ connectTimeout: forEver, timeout: forEver })
    const proxy = com.connect<{ wait(): Promise<string> }>(daemon.address, 'com.foo.gate')
    const running = proxy.wait()
    await ping(proxy)
    const closing = daemon.close()
    const address = `ipc://${folder()}/later`
    const early = com.connect<{ wait(): Promise<string> }>(address, 'com.foo.gate').wait()
    // Once this timeout has expired, any shorter timer would have fired too
    const hasty = context({ connectTimeout: 50 }).connect<{ wait(): Promise<string> }>(
      address,
      'com.foo.gate',
    )
    await assert.rejects(async () => call(hasty, { retries: 0 }).wait(), ServiceNotAvailable)
    const later = await start({ address })
    later.provide('com.foo.gate', target)
    gate.resolve()
    assert.deepEqual(await Promise.all([running, early]), ['finished', 'finished'])
    await closing
  })

  it('the signal current().ending is aborted, which lets endless calls and streams return', async () => {
    const daemon = await start({ grace: 1_000_000 })
    let late = (): AbortSignal => assert.fail()
    daemon.provide('com.foo.news', {
      async *listen() {
        const context = current()
        late = () => context.ending
        yield 'first'
        if (!context.ending.aborted) await once(context.ending, 'abort')
        yield context.signal.aborted ? 'cancelled' : 'last'
      },
      wait: async () => {
        await once(current().ending, 'abort')
        return 'over'
      },
    })
    interface News {
      listen(): AsyncGenerator<string>
      wait(): string
    }
    const [com, other] = [context(), context()]
    const news = com.connect<News>(daemon.address, 'com.foo.news')
    const left = other.connect<News>(daemon.address, 'com.foo.news').listen()
    for await (const _ of left) break
    const cancelled = late()
    if (!cancelled.aborted) await once(cancelled, 'abort')
    const old = com.connect<News>(daemon.address, 'com.foo.news', { version: '1.0' })
    const waiting = [call(news, { timeout: 60_000 }).wait(), call(old, { timeout: 60_000 }).wait()]
    await until(() => daemon.statistics.running === 2)
    const stream = await news.listen()
    assert.equal((await stream.next()).value, 'first')
    const rest = [stream.next(), stream.next()]
    await daemon.close()
    assert.deepEqual(await Promise.all(waiting), ['over', 'over'])
    assert.deepEqual(await Promise.all(rest), [
      { value: 'last', done: false },
      { value: undefined, done: true },
    ])
  })

  it("batches fail over to another daemon; after the client's context closes, they reject at once", async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 100 }))
    const gate = deferred()
    const daemons: Daemon[] = []
    for (const service of ['/one', '/two']) {
      const daemon = await start({ nameserver: names.address, service, grace: 60_000 })
      daemon.provide('com.foo.who', { who: () => service, wait: () => gate.promise })
      await daemon.registered
      daemons.push(daemon)
    }
    const [one] = daemons as [Daemon]
    const com = context({ nameserver: names.address })
    const direct = com.connect<{ wait(): Promise<void> }>(one.address, 'com.foo.who')
    const running = direct.wait()
    await ping(direct)
    const who = await com.locate<{ who(): string }>('com.foo.who', { balance: 'roundRobin' })
    const ask = (timeout?: number): Promise<[string]> =>
      batch(call(who, { timeout }), (each) => [each.who()] as const)
    assert.deepEqual(new Set([...(await ask()), ...(await ask())]), new Set(['/one', '/two']))
    const closing = one.close()
    assert.deepEqual([...(await ask()), ...(await ask())], ['/two', '/two'])
    gate.resolve()
    await running
    await closing
    await com.close()
    await assert.rejects(ask(Number.POSITIVE_INFINITY), ServiceNotAvailable)
    await assert.rejects(ping(who, { timeout: Number.POSITIVE_INFINITY }), ServiceNotAvailable)
  })

  it('unfinished calls fail with ConnectionLost after the grace period', async () => {
    const daemon = await start({ grace: 50 })
    daemon.provide('com.foo.gate', { wait: () => new Promise<void>(() => undefined) })
    const proxy = context().connect<{ wait(): Promise<void> }>(daemon.address, 'com.foo.gate')
    const running = proxy.wait()
    await ping(proxy)
    await daemon.close()
    await assert.rejects(async () => running, ConnectionLost)
  })
})

describe('a daemon', function () {
  this.timeout(180_000)
  const { daemon: start, context, also } = useFixtures()

  it('releases an object only once if a client sends the same release message twice', async () => {
    const daemon = await start()
    const shared = expose({ use: () => 1 })
    daemon.provide('com.foo.lender', { lend: () => shared })
    const peer = also(new Dealer({ linger: 0 }))
    peer.connect(daemon.address)
    const say = (command: string, header: object): Promise<void> =>
      peer.send(['', command, JSON.stringify(header)])
    const ask = async (command: string, header: object): Promise<{ code?: number; result?: unknown }> => {
      await say(command, header)
      for (;;) {
        const [, answered, json] = (await peer.receive({ timeout: 60_000 })).map(String)
        if (answered !== 'PING') return JSON.parse(json ?? '') as { code?: number; result?: unknown }
      }
    }
    await ask('HELLO', { version: '2.0' })
    const lend = { interface: 'com.foo.lender', method: 'lend', args: [] }
    const { result } = await ask('CALL', { id: 1, ...lend })
    const { object } = (result as { v: { object: number } }).v
    await ask('CALL', { id: 2, ...lend })
    const use = { object, method: 'use', args: [] }
    for (const seq of [1, 1]) await say('DROP', { refs: [[object, 1]], seq })
    assert.equal((await ask('CALL', { id: 3, ...use })).result, 1)
    await say('DROP', { refs: [[object, 1]], seq: 2 })
    assert.equal((await ask('CALL', { id: 4, ...use })).code, 10)
  })

  it('replies with SessionExpired to a call from a client without a session', async () => {
    const daemon = await start()
    const stranger = also(new Dealer({ linger: 0 }))
    stranger.connect(daemon.address)
    await stranger.send(['', 'CALL', '{"id":7,"interface":"a.b","method":"m","args":[]}'])
    const [, command, json] = (await stranger.receive({ timeout: 60_000 })).map(String)
    assert.equal(command, 'FAIL')
    assert.deepEqual(JSON.parse(json ?? ''), { id: 7, code: 6, error: 'The session has expired' })
    assert.equal(new SessionExpired('').code, 6)
  })

  it('applies backpressure to a stream of large items if the client reads slowly', async () => {
    const daemon = await start()
    let made = 0
    const large = { text: 'x'.repeat(2 ** 20) }
    daemon.provide('com.foo.many', {
      *many(count: number) {
        for (let each = 0; each < count; each++) {
          made++
          yield large
        }
      },
    })
    const many = context().connect<{ many(count: number): Generator<typeof large> }>(
      daemon.address,
      'com.foo.many',
    )
    const iterator = many.many(20)[Symbol.asyncIterator]()
    assert.equal((await iterator.next()).value?.text.length, 2 ** 20)
    for (let each = 0; each < 5; each++) await ping(many)
    assert(made < 5, `${made} were made for who has read one`)
    let left = 19
    while (!(await iterator.next()).done) left--
    assert.equal(left, 0)
  })
})
