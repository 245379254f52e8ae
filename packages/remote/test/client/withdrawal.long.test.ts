import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { Nameserver, ping } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

/** A delay that exceeds the time after which a call normally stops waiting for a lookup. */
const SLOW_LOOKUP_MS = 2700

describe('a call of a withdrawn interface', () => {
  const { daemon: start, context, also } = useFixtures()

  /**
   * Locates the first service. The replies to later lookups are computed at once, but held until `delay`
   * resolves.
   */
  async function setUp(delay: () => Promise<unknown>) {
    const { address: nameserver } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const startService = async (name: string) => {
      const daemon = await start({ nameserver })
      daemon.provide('com.foo.it', { who: () => name })
      await daemon.registered
      return daemon
    }
    const [first, com] = [await startService('first'), context({ nameserver, cache: 600_000 })]
    const proxy = await com.locate<{ who(): string }>('com.foo.it')
    com.use(({ method }, next) => (method === 'lookup' ? next().finally(delay) : next()))
    first.unprovide('com.foo.it')
    await ping(proxy)
    return { proxy, startService }
  }

  it('waits for a slow nameserver', async () => {
    const { proxy, startService } = await setUp(() => sleep(SLOW_LOOKUP_MS))
    await startService('second')
    assert.equal(await proxy.who(), 'second')
  })

  it('does not rely on a lookup that was answered before the other service registered', async () => {
    const [answered, delivered] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const { proxy, startService } = await setUp(() => {
      answered.resolve()
      return delivered.promise
    })
    const result = proxy.who()
    await answered.promise
    await startService('second')
    delivered.resolve()
    assert.equal(await result, 'second')
  })
})
