import assert from 'node:assert/strict'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { until } from '../../../../test/helpers/until.ts'
import { oneway, ping } from '../../src/index.ts'
import { freeAddress } from '../helpers/address.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { startTypeScript } from '../helpers/programs.ts'
import { TRANSPORTS } from '../helpers/transports.ts'
import { recordDeliveryWarnings } from '../helpers/warnings.ts'

describe('the streams of a call', () => {
  const { daemon: start, context, also } = useFixtures()
  const warnings = recordDeliveryWarnings()

  for (const { name, options } of TRANSPORTS)
    it(`fail long before linger if the service is killed (${name})`, async () => {
      const service = also(
        startTypeScript(join(import.meta.dirname, '../helpers/service.ts'), [await freeAddress()]),
      )
      const worker = context({ ...options, linger: 600_000 }).connect<{ ticks(): AsyncIterable<number> }>(
        await service.readLine(),
        'com.foo.worker',
      )
      const read = async (): Promise<void> => {
        for await (const tick of worker.ticks()) if (tick === 3) await service.close()
      }
      await assert.rejects(read, { name: 'ConnectionLost' })
    })

  it('do not keep a context without a timeout from closing', async () => {
    const [daemon, com] = [await start(), context({ timeout: Number.POSITIVE_INFINITY })]
    const kept: unknown[] = []
    const methods = { keep: (upload: AsyncIterable<unknown>) => void kept.push(upload) }
    daemon.provide('com.foo.logs', methods)
    const logs = com.connect<typeof methods>(daemon.address, 'com.foo.logs')
    await ping(logs, { timeout: 60_000 })
    const endless = new PassThrough()
    oneway(logs).keep(endless)
    await com.close()
    await until(() => endless.destroyed && warnings.length > 0)
    assert.match(warnings.join('\n'), /^A context was closed.*A stream did not end within 5000 ms"?$/)
  })
})
