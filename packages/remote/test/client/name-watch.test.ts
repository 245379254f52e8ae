import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { until } from '../../../../test/helpers/until.ts'
import { Nameserver } from '../../src/index.ts'
import { ChangeLogReader } from '../../src/nameserver/change-log.ts'
import { freeAddress } from '../helpers/address.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('a watch of names', () => {
  const { context, also } = useFixtures()

  it("closes the nameserver's stream if it is stopped before the first reply", async () => {
    const names = also(await Nameserver.start({ address: await freeAddress() }))
    const close = mock.method(ChangeLogReader.prototype, 'return')
    also({ close: () => close.mock.restore() })
    const stop = new AbortController()

    const first = context({ nameserver: names.address }).watch({}, { signal: stop.signal }).next()
    stop.abort()
    assert.equal((await first).done, true)
    await until(() => close.mock.callCount() > 0)
  })
})
