import assert from 'node:assert/strict'
import { Busy, ConfigurationError } from '../src/index.ts'
import { opened } from './helpers/opened.ts'

describe('the metrics of errors and of work', () => {
  const { daemon } = opened()

  it('have the class and code of each error, and nothing that may be a message', async () => {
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

  it('have a bounded number of labels, and lose no count', async () => {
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

  it('need the option metrics', async () => {
    const made = await daemon({})
    assert.throws(() => made.workMetrics('com.foo.jobs', 'mail'), ConfigurationError)
  })
})
