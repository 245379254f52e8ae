import assert from 'node:assert/strict'
import { Busy, ConfigurationError } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('error and work metrics', () => {
  const { daemon } = useFixtures()

  it('record the class and code of each error, but never its message', async () => {
    const made = await daemon({ metrics: true })
    const cause = Object.assign(new Error('a secret'), { code: 'ECONNREFUSED' })
    const errors = [
      new TypeError('fetch failed', { cause }),
      new (class Declined extends Error {})(),
      new Busy('now'),
      new DOMException('late', 'TimeoutError'),
      Object.assign(new RangeError(), { code: 'a secret sentence' }),
      'a secret',
    ]
    for (const error of errors) made.workMetrics('com.foo.jobs', 'mail').failed(1, error)
    assert.deepEqual(
      made.metrics()[0]?.errorClasses?.map(({ name, code }) => `${name} ${code}`),
      ['TypeError ECONNREFUSED', 'Declined ', 'Busy ', 'TimeoutError ', 'RangeError ', '(other) '],
    )
  })

  it('limit the number of labels without losing counts', async () => {
    const made = await daemon({ metrics: true })
    for (let index = 0; index < 300; index++) {
      made.workMetrics('com.foo.jobs', 'mail').failed(1, { name: 'Error', code: `E${index}` })
      made.workMetrics('com.foo.jobs', `job ${index}`).succeeded(0.5, 2)
    }
    const [first, ...others] = made.metrics()
    assert.deepEqual(
      [first?.errorClasses?.length, first?.errorClasses?.at(-1)],
      [21, { name: '(other)', code: '', count: 280 }],
    )
    const last = others.at(-1)
    assert.deepEqual([others.length, last?.method, last?.calls, last?.seconds], [100, '(other)', 402, 201])
  })

  it("are off without the 'metrics' option: workMetrics() throws a ConfigurationError", async () => {
    const made = await daemon({})
    assert.throws(() => made.workMetrics('com.foo.jobs', 'mail'), ConfigurationError)
  })
})
