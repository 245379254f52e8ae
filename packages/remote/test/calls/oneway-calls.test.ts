import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mock } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { until } from '../../../../test/helpers/until.ts'
import { call, current, type Daemon, oneway } from '../../src/index.ts'
import { freeAddress } from '../helpers/address.ts'
import { blockEventLoop } from '../helpers/block.ts'
import { withStoppedClock } from '../helpers/clock.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { recordDeliveryWarnings } from '../helpers/warnings.ts'

interface Log {
  write(entry: object): void
}

describe('one-way calls', () => {
  const { daemon: start, context } = useFixtures()
  const warnings = recordDeliveryWarnings()

  it("that waited for a connection are all executed, even if their timeout expires in the daemon's queue", async () => {
    const daemon = await start()
    const written: object[] = []
    const entries = Array.from({ length: 10 }, (_, index) => ({ index, ttl: 7 }))
    await withStoppedClock(async (advance) => {
      // Each call takes longer than the timeout, on both the stopped clock and the real one
      const write = (entry: object): void => {
        written.push(entry)
        blockEventLoop(11)
        advance(11)
      }
      daemon.provide('com.foo.log', { write })
      const log = context({ timeout: 10 }).connect<Log>(daemon.address, 'com.foo.log')
      for (const each of entries) oneway(log).write(each)
      await until(() => written.length === entries.length || warnings.length > 0)
    })
    assert.deepEqual([written, warnings], [entries, []])
  })

  /** Starts a daemon in which a one-way call of an ended session waits for `gate`. */
  async function startWithLeftCall(grace: number, gate: Promise<void>): Promise<Daemon> {
    const [daemon, com] = [await start({ grace }), context()]
    daemon.provide('com.foo.log', { write: () => gate })
    oneway(com.connect<Log>(daemon.address, 'com.foo.log')).write({})
    await com.close()
    await until(() => daemon.statistics.sessions === 0)
    return daemon
  }

  /** Whether a shutdown outlasts the few event loop iterations that an idle daemon needs. */
  async function isWaiting(closing: Promise<void>): Promise<boolean> {
    for (let count = 0; count < 100; count++) await setImmediate()
    return Promise.race([closing.then(() => false), setImmediate(true)])
  }

  it('of a closed session have 5 s of an unlimited grace', async () => {
    const gate = Promise.withResolvers<void>()
    const daemon = await startWithLeftCall(Number.POSITIVE_INFINITY, gate.promise)
    mock.timers.enable({ apis: ['setTimeout'] })
    try {
      const closing = daemon.close()
      await setImmediate()
      mock.timers.tick(4999)
      assert.equal(await isWaiting(closing), true)
      mock.timers.tick(1)
      assert.equal(await isWaiting(closing), false)
    } finally {
      mock.timers.reset()
      gate.resolve()
    }
  })

  it('of a closed session have the time of grace', async () => {
    const gate = Promise.withResolvers<void>()
    const closing = (await startWithLeftCall(600_000, gate.promise)).close()
    assert.equal(await isWaiting(closing), true)
    gate.resolve()
    await closing
  })

  it('can make nested calls after their sender has disconnected', async () => {
    const [daemon, com, sender] = [await start(), context(), context()]
    const outcomes: Promise<unknown>[] = []
    const log = com.connect<Log>(daemon.address, 'com.foo.log')
    const run = (): Promise<unknown> => {
      const outcome = once(current().signal, 'abort').then(() => log.write({}))
      outcomes.push(outcome)
      return outcome
    }
    daemon.provide('com.foo.log', { write: () => 'written' })
    daemon.provide('com.foo.job', { run, declared: run }, { methods: { declared: { oneway: true } } })
    const job = sender.connect<{ run(): void; declared(): void }>(daemon.address, 'com.foo.job')
    await job.declared()
    oneway(job).run()
    await sender.close()
    assert.deepEqual(await Promise.all(outcomes), ['written', 'written'])
  })

  it('that are waiting for a connection are still delivered after the call that made them is cancelled', async () => {
    const [front, address] = [await start(), await freeAddress()]
    const com = context()
    const [begun, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const order = async (): Promise<void> => {
      oneway(com.connect<Log>(address, 'com.foo.log')).write({})
      begun.resolve()
      await once(current().signal, 'abort')
      ended.resolve()
    }
    front.provide('com.foo.shop', { order })
    const cancel = new AbortController()
    const shop = com.connect<{ order(): void }>(front.address, 'com.foo.shop')
    const cancelled = assert.rejects(call(shop, { signal: cancel.signal }).order(), { name: 'Cancelled' })
    await begun.promise
    cancel.abort()
    await Promise.all([cancelled, ended.promise])
    const written = Promise.withResolvers<void>()
    ;(await start({ address })).provide('com.foo.log', { write: () => written.resolve() })
    await written.promise
  })
})
