import assert from 'node:assert/strict'
import { type Counts, estimateP95 } from '../../src/http/dashboard/counts.ts'
import { Series } from '../../src/http/dashboard/series.ts'
import { TopErrorTracker } from '../../src/http/dashboard/top-error.ts'

/** Creates counts in which all calls take 0.5 to 1 ms. */
const counts = (calls: number, failed = 0): Counts => ({ calls, failed, inFlight: 0, buckets: [0, calls] })

describe("the dashboard's statistics", () => {
  it('cover the last ten seconds; for an idle instance, the error rate comes from earlier calls or the totals', () => {
    const series = new Series()
    const at = (second: number, calls: number, failed: number): unknown[] => {
      const { rate, errors, period } = series.add(second * 1000, counts(calls, failed))
      return [rate, errors, period]
    }
    assert.deepEqual(at(0, 1000, 10), [null, 0.01, 'start'])
    assert.deepEqual(at(5, 1050, 35), [10, 0.5, 'recent'])
    assert.deepEqual(at(10, 1100, 35), [10, 0.25, 'recent'])
    assert.deepEqual(at(15, 1100, 35), [5, 0, 'recent'])
    assert.deepEqual(at(20, 1100, 35), [0, 0, 'earlier'])
    assert.deepEqual(at(400, 1100, 35), [0, 35 / 1100, 'start'])
    assert.deepEqual(at(401, 2, 2), [null, 1, 'start'], 'the counters have restarted')
  })

  it('keep five minutes of history, including gaps', () => {
    const series = new Series()
    for (let second = 0; second <= 900; second++) {
      if (second === 800) series.interrupt(second * 1000)
      series.add(second * 1000, counts(3 * second))
    }
    const history = series.history(900_000, 60)
    assert(history.length > 30 && history.length <= 62 && (history[0]?.[0] ?? 0) <= 300)
    assert.deepEqual(
      history.filter(([, rate]) => rate !== 3),
      [[100]],
    )
  })

  it('estimate the 95th percentile by interpolating within a histogram bucket', () => {
    assert.equal(estimateP95(counts(0)), null)
    assert.equal(estimateP95({ ...counts(100), buckets: [90, 10] }), 0.00075)
    assert.equal(estimateP95({ ...counts(1), buckets: [...new Array<number>(14).fill(0), 1] }), 10)
  })
})

describe('the most frequent error of an instance', () => {
  it('is computed over the last ten seconds, not from the latest sample or the totals', () => {
    const main = new TopErrorTracker()
    const read = (seconds: number, ...counts: number[]): string => {
      const errorClasses = counts.map((count, index) => ({ name: 'Error', code: `E${index}`, count }))
      main.add(1000 * seconds, [{ errorClasses } as never])
      return main.label
    }
    assert.deepEqual(
      [read(0, 900, 0), read(1, 900, 9), read(2, 901, 9), read(30, 901, 9)],
      ['Error E0', 'Error E1', 'Error E1', 'Error E1'],
    )
  })
})
