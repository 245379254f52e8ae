import assert from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import {
  type CallContext,
  call,
  current,
  Daemon,
  Nameserver,
  oneway,
  outsideCalls,
  type Remote,
} from '../../src/index.ts'
import { forceTimeout, useFixtures } from '../helpers/fixtures.ts'

/** Resolves when the current call is aborted. */
function waitForAbort(): Promise<unknown> {
  return new Promise((resolve) => current().signal.addEventListener('abort', resolve))
}

describe('work that outlives its call', () => {
  const { daemon: start, context, also } = useFixtures()
  let daemon: Daemon
  let stock: Remote<{ price(): number }>

  beforeEach(async () => {
    daemon = await start()
    daemon.provide('com.foo.stock', { price: () => 42 })
    stock = context().connect(daemon.address, 'com.foo.stock')
  })

  it('can make calls after the original call has returned or was cancelled', async () => {
    const gate = Promise.withResolvers<void>()
    const prices: Promise<number>[] = []
    const contexts: CallContext[] = []
    const watcher = {
      begin: (isWaiting: boolean) => {
        contexts.push(current())
        prices.push(gate.promise.then(() => stock.price()))
        return isWaiting && waitForAbort()
      },
    }
    daemon.provide('com.foo.watcher', watcher)
    const proxy = context().connect<typeof watcher>(daemon.address, 'com.foo.watcher')
    await proxy.begin(false)
    await forceTimeout(
      (timeout) => call(proxy, { timeout }).begin(true),
      () => prices.length > 1,
    )
    await until(() => daemon.statistics.running === 0)
    gate.resolve()
    for (const each of prices) assert.equal(await each, 42)
    assert(contexts.every((each) => each.remaining === Number.POSITIVE_INFINITY))
    assert.equal(contexts[0]?.signal.aborted, false)
  })

  it('can make calls after the stream that started the work was closed', async () => {
    const gate = Promise.withResolvers<void>()
    const prices: Promise<number>[] = []
    const left = Promise.withResolvers<void>()
    const methods = {
      async *listen() {
        prices.push(gate.promise.then(() => stock.price()))
        current().signal.addEventListener('abort', () => left.resolve())
        yield 1
        yield 2
      },
    }
    daemon.provide('com.foo.news', methods)
    for await (const _ of context().connect<typeof methods>(daemon.address, 'com.foo.news').listen()) break
    await left.promise
    await new Promise((resolve) => setImmediate(resolve))
    gate.resolve()
    assert.equal(await prices[0], 42)
  })

  it('has no deadline and no aborted signal when started by a one-way call', async () => {
    const ran: [remaining: number, isAborted: boolean][] = []
    const run = (): void => void ran.push([current().remaining, current().signal.aborted])
    daemon.provide('com.foo.jobs', { run, told: run }, { methods: { told: { oneway: true } } })
    const jobs = context().connect<{ run(): void; told(): void }>(daemon.address, 'com.foo.jobs')
    const brief = call(jobs, { timeout: 60_000 })
    await brief.told()
    oneway(brief).run()
    await until(() => ran.length === 2)
    assert.deepEqual(
      ran,
      ran.map(() => [Number.POSITIVE_INFINITY, false]),
    )
  })

  it('can start and register a daemon, even if the original call is cancelled', async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 1000 }))
    const started = Promise.withResolvers<Daemon>()
    const supervisor = {
      start: async () => {
        const options = { address: 'tcp://127.0.0.1:*', nameserver: names.address, grace: 1000 }
        const made = also(await Daemon.start(options))
        started.resolve(made)
        await waitForAbort()
        made.provide('com.foo.worker', { work: () => 1 })
        await made.registered
      },
    }
    daemon.provide('com.foo.supervisor', supervisor)
    const abort = new AbortController()
    const proxy = context().connect<typeof supervisor>(daemon.address, 'com.foo.supervisor')
    const running = call(proxy, { signal: abort.signal }).start()
    const { service } = await started.promise
    abort.abort()
    await assert.rejects(async () => running, { name: 'Cancelled' })
    const com = context({ nameserver: names.address })
    await until(async () => (await com.lookup('com.foo.worker')).some((each) => each.service === service))
  })

  it('still serves a second caller after the first caller cancels (a shared name lookup, and outsideCalls())', async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 1000 }))
    const listed = await start({ nameserver: names.address })
    listed.provide('com.foo.listed', { price: () => 43 })
    await listed.registered
    const gate = Promise.withResolvers<void>()
    const inside = context({ nameserver: names.address })
    inside.use(async (_, next) => {
      await gate.promise
      return next()
    })
    const found = inside.proxy<{ price(): number }>('name:com.foo.listed')
    let cached: Promise<number> | undefined
    const load = async (): Promise<number> => {
      await gate.promise
      return stock.price()
    }
    const shop = {
      price: () => found.price(),
      cached: () => {
        cached ??= outsideCalls(load)
        return cached
      },
    }
    let [begun, given] = [0, 0]
    daemon.use((made, next) => {
      if (made.interface === 'com.foo.shop') begun++
      made.context.signal.addEventListener('abort', () => given++)
      return next()
    })
    daemon.provide('com.foo.shop', shop)
    const connect = (): Remote<typeof shop> => context().connect(daemon.address, 'com.foo.shop')
    const abort = new AbortController()
    const hasty = call(connect(), { signal: abort.signal })
    const first = [hasty.price(), hasty.cached()].map((each) => assert.rejects(async () => each))
    await until(() => begun === 2)
    const patient = connect()
    const second = [patient.price(), patient.cached()]
    await until(() => begun === 4)
    abort.abort()
    await Promise.all(first)
    await until(() => given === 2)
    gate.resolve()
    assert.deepEqual(await Promise.all(second), [43, 42])
  })
})
