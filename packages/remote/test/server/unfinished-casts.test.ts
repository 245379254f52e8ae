import assert from 'node:assert/strict'
import { once } from 'node:events'
import { setImmediate } from 'node:timers/promises'
import { until } from '../../../../test/helpers/until.ts'
import { current, oneway } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { recordDeliveryWarnings } from '../helpers/warnings.ts'

describe('a one-way call that runs when its daemon closes', () => {
  const { context, daemon } = useFixtures()
  const warnings = recordDeliveryWarnings()

  async function start(grace: number, work: () => Promise<unknown>) {
    const service = await daemon({ grace })
    let hasBegun = false
    const mailer = {
      send() {
        hasBegun = true
        return work()
      },
    }
    service.provide('com.foo.mailer', mailer)
    const client = context()
    oneway(client.connect<typeof mailer>(service.address, 'com.foo.mailer')).send()
    await until(() => hasBegun)
    return { service, client }
  }

  for (const hasLeft of [false, true])
    it(`is reported before close() resolves if it outlasts grace, and its caller has ${hasLeft ? 'left' : 'stayed'}`, async () => {
      const gate = Promise.withResolvers<void>()
      const { service, client } = await start(10, () => gate.promise)
      if (hasLeft) await client.close()
      await service.close()
      assert.match(
        warnings.join('\n'),
        /^.* 1 one-way call is still running.* longer grace.*ending is aborted$/,
      )
      gate.resolve()
    })

  it('is not reported if it returns when ending is aborted, or within grace', async () => {
    const stopping = await start(60_000, () => once(current().ending, 'abort'))
    await stopping.service.close()

    const gate = Promise.withResolvers<void>()
    const { service } = await start(60_000, () => gate.promise)
    const closing = service.close()
    await setImmediate()
    gate.resolve()
    await closing
    await setImmediate()
    assert.deepEqual(warnings, [])
  })
})
