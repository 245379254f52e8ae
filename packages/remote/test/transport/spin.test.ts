import assert from 'node:assert/strict'
import { AsyncLocalStorage } from 'node:async_hooks'
import { mock } from 'node:test'
import { Certificate } from 'czmq'
import { useFixtures } from '../helpers/fixtures.ts'
import { TRANSPORTS } from '../helpers/transports.ts'

interface Service {
  add(a: number, b: number): number
  tenant(): unknown
}

describe('the option spin', () => {
  const { context, daemon } = useFixtures()
  afterEach(() => mock.restoreAll())
  const certificate = Certificate.generate()
  const cases = [
    ...TRANSPORTS.map((each) => ({ ...each, key: '' })),
    { name: 'CURVE', options: { certificate }, key: `#${certificate.publicKey}` },
  ]

  for (const { name, options, key } of cases)
    it(`does not change results, or carry AsyncLocalStorage values from one call into another (${name})`, async () => {
      const tenants = new AsyncLocalStorage<string>()
      const service = await daemon({ ...options, spin: 2000 })
      service.provide('test.spin', {
        add: async (a: number, b: number) => tenants.run('earlier', async () => a + b),
        tenant: () => tenants.getStore() ?? null,
      })
      const proxy = context({ ...options, spin: 2000 }).connect<Service>(service.address + key, 'test.spin')
      for (let index = 0; index < 20; index++) {
        assert.equal(await proxy.add(index, 1), index + 1)
        assert.equal(await tenants.run('caller', () => proxy.tenant()), null)
      }
    })

  for (const { name, options } of TRANSPORTS)
    for (const end of ['daemon', 'context'] as const)
      it(`is applied to the sockets of a ${end} (${name})`, async () => {
        const spinners: unknown[] = []
        const { uptime } = process
        mock.method(process, 'uptime', () => {
          if (new Error().stack?.includes('Spinner')) spinners.push(end)
          return uptime()
        })
        const service = await daemon({ ...options, spin: end === 'daemon' ? 200 : 0 })
        service.provide('test.spin', { add: (a: number, b: number) => a + b })
        const client = context({ ...options, spin: end === 'context' ? 200 : 0 })
        await client.connect<Service>(service.address, 'test.spin').add(1, 2)
        assert.notEqual(spinners.length, 0)
      })

  it('must be a whole number from 0 to 10000', async () => {
    const message = /'spin' must be a whole number of microseconds from 0 to 10000/
    for (const spin of [-1, 0.5, 10_001]) {
      assert.throws(() => context({ spin }), message)
      await assert.rejects(daemon({ spin }), message)
    }
  })
})
