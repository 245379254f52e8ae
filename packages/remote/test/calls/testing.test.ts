import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { liveHandles } from 'czmq'
import { Forwarder, mapChunks } from '../../../../test/helpers/forwarder.ts'
import { ServiceNotFound } from '../../src/index.ts'
import { TestBed } from '../../src/testing.ts'
import { LONG_TIMEOUTS } from '../helpers/fixtures.ts'

interface WhoAmIApi {
  who(): string
}

describe('the test bed', () => {
  const who = (name: string): WhoAmIApi => ({ who: () => name })

  it('runs a daemon, a nameserver and a client in one process, and leaks no handles', async () => {
    const before = liveHandles()
    {
      await using bed = await TestBed.start({ context: LONG_TIMEOUTS })
      bed.daemon.provide('com.foo.who', who('one'))
      assert.equal(await bed.connect<WhoAmIApi>('com.foo.who').who(), 'one')
      assert.equal(await (await bed.locate<WhoAmIApi>('com.foo.who')).who(), 'one')
      assert(liveHandles() > before)
      await bed.close()
    }
    assert.equal(liveHandles(), before)
  })

  it('leaks no handles if it fails to start', async () => {
    const before = liveHandles()
    await assert.rejects(TestBed.start({ daemon: { address: 'tcp://0.0.0.0:*', advertise: 'tcp://a:1' } }), {
      name: 'ConfigurationError',
    })
    assert.equal(liveHandles(), before)
  })

  it('expires leases when advance() moves the clock past them', async () => {
    // The daemon renews its lease on the real clock, which must not happen during the test
    await using bed = await TestBed.start({ daemon: { lease: 1_000_000 }, context: LONG_TIMEOUTS })
    bed.daemon.provide('com.foo.who', who('one'))
    await bed.locate('com.foo.who')
    await bed.advance(999_999)
    await bed.locate('com.foo.who')
    await bed.advance(2)
    await assert.rejects(bed.locate('com.foo.who'), ServiceNotFound)
  })

  it('suggests the closest name for a misspelt interface', async () => {
    await using bed = await TestBed.start({ context: LONG_TIMEOUTS })
    bed.daemon.provide('com.foo.stock', who('one'))
    await bed.locate('com.foo.stock')
    await assert.rejects(bed.locate('com.foo.stok'), {
      message: 'No service provides com.foo.stok; did you mean com.foo.stock?',
    })
  })

  it('starts additional daemons, and routes a sticky key to the same daemon until that daemon closes', async () => {
    await using bed = await TestBed.start({ context: LONG_TIMEOUTS })
    const daemons = [bed.daemon, await bed.start(), await bed.start()]
    for (const [index, each] of daemons.entries()) each.provide('com.foo.who', who(String(index)))
    const places = new Map<string, string>()
    const ask = async (sticky: string): Promise<string> => {
      const proxy = await bed.locate<WhoAmIApi>('com.foo.who', { balance: { sticky } })
      const [first, ...more] = await Promise.all(Array.from({ length: 5 }, () => proxy.who()))
      assert.deepEqual(new Set(more), new Set([first]))
      return String(first)
    }
    for (let key = 0; key < 20; key++) places.set(`key ${key}`, await ask(`key ${key}`))
    assert(new Set(places.values()).size > 1, 'different keys have different places')
    await daemons[1]?.close()
    for (const [key, place] of places)
      if (place !== '1') assert.equal(await ask(key), place, 'only the keys of who has gone move')
      else assert.notEqual(await ask(key), '1')
  })

  it("prefers the faster of two services with balance: 'latency'", async () => {
    const forwarder = new Forwarder()
    forwarder.through = () => mapChunks((chunk) => sleep(30, chunk))
    try {
      await using bed = await TestBed.start({ context: { ...LONG_TIMEOUTS, balance: 'latency' } })
      bed.daemon.provide('com.foo.who', who('near'))
      const options = { address: 'tcp://127.0.0.1:*', advertise: await forwarder.start() }
      const far = await bed.start(options)
      forwarder.backends = [far.address]
      far.provide('com.foo.who', who('far'))
      const proxy = await bed.locate<WhoAmIApi>('com.foo.who')
      // With random choice, 20 in a row would take about a million attempts
      for (let inARow = 0, end = Date.now() + 60_000; inARow < 20;) {
        inARow = (await proxy.who()) === 'near' ? inARow + 1 : 0
        assert(Date.now() < end, 'calls go on being shared out evenly')
      }
    } finally {
      forwarder.close()
    }
  })
})
