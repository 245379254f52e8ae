import assert from 'node:assert/strict'
import { once } from 'node:events'
import { call, current, oneway } from '../src/index.ts'
import { freeAddress } from './helpers/address.ts'
import { block } from './helpers/block.ts'
import { withStoppedClock } from './helpers/clock.ts'
import { deferred, opened, until } from './helpers/opened.ts'
import { deliveryWarnings } from './helpers/warnings.ts'

interface Log {
  write(entry: object): void
}

describe('one-way calls', () => {
  const { daemon: start, context } = opened()
  const warnings = deliveryWarnings()

  it('that waited for a connection are all made, however long they then wait at the daemon', async () => {
    const daemon = await start()
    const written: object[] = []
    const entries = Array.from({ length: 10 }, (_, index) => ({ index, ttl: 7 }))
    await withStoppedClock(async (advance) => {
      // Each call takes longer than the timeout, for the clock and for timers
      const write = (entry: object): void => {
        written.push(entry)
        block(11)
        advance(11)
      }
      daemon.provide('com.foo.log', { write })
      const log = context({ timeout: 10 }).connect<Log>(daemon.address, 'com.foo.log')
      for (const each of entries) oneway(log).write(each)
      await until(() => written.length === entries.length || warnings.length > 0)
    })
    assert.deepEqual([written, warnings], [entries, []])
  })

  it('that wait for a connection outlive the call in which they were made', async () => {
    const [front, address] = [await start(), await freeAddress()]
    const com = context()
    const [begun, ended] = [deferred(), deferred()]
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
    const written = deferred()
    ;(await start({ address })).provide('com.foo.log', { write: () => written.resolve() })
    await written.promise
  })
})
