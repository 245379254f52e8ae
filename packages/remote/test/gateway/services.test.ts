import assert from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import { ExpiringCache } from '../../src/gateway/expiring-cache.ts'
import { InterfaceLocator } from '../../src/gateway/services.ts'
import { ServiceNotFound } from '../../src/index.ts'
import { TestBed } from '../../src/testing.ts'
import { LONG_TIMEOUTS } from '../helpers/fixtures.ts'

describe('the interface cache of a gateway', () => {
  it('caches both found and missing interfaces for a limited time', async () => {
    await using bed = await TestBed.start({ context: LONG_TIMEOUTS })
    await bed.daemon.registered
    const services = new InterfaceLocator(bed.context, undefined)
    let asked = 0
    const { context } = bed
    const locate = context.locate.bind(context)
    context.locate = ((name: string) => {
      asked++
      return locate(name)
    }) as typeof context.locate
    const find = (): Promise<unknown> => services.find('com.foo.late')
    const notFound = { name: 'ServiceNotFound' }
    await Promise.all([1, 2, 3].map(() => assert.rejects(find(), notFound)))
    await assert.rejects(find(), notFound)
    assert.equal(asked, 1)
    bed.daemon.provide('com.foo.late', { add: () => 1 })
    await bed.daemon.registered
    await until(() =>
      find().then(
        () => true,
        (error) => !(error instanceof ServiceNotFound),
      ),
    )
    const before = asked
    await find()
    assert.equal(asked, before)
  })

  it('has a bounded size', () => {
    const recent = new ExpiringCache<number>({ maxSize: 3, ttlMs: 60_000 })
    for (let each = 0; each < 100; each++) recent.set(`name ${each}`, each)
    assert.deepEqual([recent.size, recent.get('name 96'), recent.get('name 97')], [3, undefined, 97])
    recent.set('name 97', 1)
    recent.set('new', 2)
    assert.deepEqual([recent.get('name 97'), recent.get('name 98')], [1, undefined])
    const old = new ExpiringCache<number>({ maxSize: 3, ttlMs: 0 })
    old.set('a', 1)
    assert.equal(old.get('a'), undefined)
  })
})
