import assert from 'node:assert/strict'
import { join } from 'node:path'
import { itWithSharedClock, resume, suspend } from '../../../../test/helpers/shared-clock.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  Busy,
  behavior,
  Cancelled,
  ConnectionLost,
  type Context,
  type ContextOptions,
  call,
  Moved,
  method,
  Nameserver,
  ping,
  provides,
  type Remote,
  RemoteError,
  ServiceNotAvailable,
  ServiceNotFound,
  SessionExpired,
  Timeout,
} from '../../src/index.ts'
import { freeAddress } from '../helpers/address.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { HEARTBEAT, SHORT_HEARTBEAT } from '../helpers/heartbeats.ts'
import { type Program, startTypeScript } from '../helpers/programs.ts'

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

const SERVICE = join(import.meta.dirname, '../helpers/service.ts')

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
      startTypeScript(join(import.meta.dirname, '../helpers/nameserver.ts'), [await freeAddress()]),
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
    // The calls may wait for a lookup or a retry, so wait until both services are full
    for (const each of [first, second])
      await until(() =>
        call(each, { retries: 0 })
          .pid()
          .then(
            () => false,
            (error) => error instanceof Busy,
          ),
      )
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
