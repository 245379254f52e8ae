import assert from 'node:assert/strict'
import { fc } from '../../../../test/helpers/fast-check.ts'
import { Random, SEED } from '../../../../test/helpers/random.ts'
import { type Counts, estimateP95 } from '../../src/http/dashboard/counts.ts'
import { Series } from '../../src/http/dashboard/series.ts'
import type { Figures } from '../../src/http/dashboard/views.ts'
import { type CallSlot, MAX_CALL_SLOTS } from '../../src/services/recent-calls.ts'

/** Creates counts in which all calls take 0.5 to 1 ms. */
const counts = (calls: number, failed = 0): Counts => ({
  calls,
  failed,
  inFlight: 0,
  overdue: 0,
  buckets: [0, calls],
  errors: new Map(),
})

/** A series that also gets the last calls, as a daemon reports them. Each reading's new calls are made at its time. */
class PolledSeries extends Series {
  readonly #slots: CallSlot[] = []
  #last = counts(0)

  override add(time: number, total: Counts): Figures {
    if (total.calls < this.#last.calls) {
      this.#slots.length = 0
      this.#last = counts(0)
    }
    const calls = total.calls - this.#last.calls
    if (calls > 0) this.#slots.push([time, calls, total.failed - this.#last.failed])
    this.#last = total
    const slots = this.#slots.slice(-MAX_CALL_SLOTS).map(([at, ...rest]): CallSlot => [time - at, ...rest])
    return super.add(time, total, slots)
  }
}

describe("the dashboard's statistics", () => {
  it('cover the last ten seconds; for an idle instance, the error rate comes from earlier calls', () => {
    const series = new PolledSeries()
    const at = (second: number, calls: number, failed: number): unknown[] => {
      const { rate, errors, period } = series.add(second * 1000, counts(calls, failed))
      return [rate, errors, period]
    }
    assert.deepEqual(at(0, 1000, 10), [null, 0.01, 'recent'])
    assert.deepEqual(at(5, 1050, 35), [10, 35 / 1050, 'recent'])
    assert.deepEqual(at(10, 1100, 35), [10, 0.25, 'recent'])
    assert.deepEqual(at(15, 1100, 35), [5, 0.25, 'recent'])
    assert.deepEqual(at(20, 1100, 35), [0, 0.25, 'earlier'])
    assert.deepEqual(at(400, 1100, 35), [0, 0.25, 'earlier'])
    assert.deepEqual(at(401, 2, 2), [null, 1, 'recent'], 'the counters have restarted')
  })

  it('keep the error share of the last calls through any pause, however the calls were spread', async () => {
    const burst = fc.array(fc.tuple(fc.nat(50), fc.nat(50)), { minLength: 1, maxLength: 30 })
    await fc.assert(
      fc.property(burst, fc.boolean(), (seconds, hasLastFailed) => {
        const series = new PolledSeries()
        let total = counts(0)
        series.add(0, total)
        const steps = [...seconds, hasLastFailed ? [0, 1] : [1, 0]]
        for (const [index, [good = 0, failed = 0]] of steps.entries()) {
          total = counts(total.calls + good + failed, total.failed + failed)
          series.add(1000 * (index + 1), total)
        }

        const lastTen = steps.slice(-10)
        const failed = lastTen.reduce((sum, [, each = 0]) => sum + each, 0)
        const calls = lastTen.reduce((sum, [each = 0]) => sum + each, failed)
        for (let idle = 1; idle < 400; idle++) {
          const { errors, period } = series.add(1000 * (steps.length + idle), total)
          assert.deepEqual([errors, period], [failed / calls, idle < 10 ? 'recent' : 'earlier'])
        }
      }),
    )
  })

  it('do not take the calls of a time without polls for the last ten seconds', () => {
    const series = new PolledSeries()
    series.add(0, counts(10))
    series.interrupt(1000)
    const { rate, p95Period, unpolledSince } = series.add(3_600_000, counts(1010, 10))
    assert.deepEqual([rate, p95Period, unpolledSince], [null, 'unpolled', 3600])
  })

  it('keep five minutes of history, including gaps', () => {
    const series = new PolledSeries()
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
    const series = new PolledSeries()
    const read = (seconds: number, first: number, second: number): string => {
      const errors = new Map(Object.entries({ 'Error E0': first, 'Error E1': second }))
      series.add(1000 * seconds, { ...counts(first + second, first + second), errors })
      return series.topError
    }
    assert.deepEqual(
      [read(0, 900, 0), read(1, 900, 9), read(2, 901, 9), read(11, 901, 9), read(30, 901, 9)],
      ['Error E0', 'Error E1', 'Error E1', 'Error E1', 'Error E1'],
    )
  })
})

describe("the verdict on an instance's calls", () => {
  /** Returns the verdict after each second. Before them, the instance has served 1,000 calls well. */
  function judgeSeconds(seconds: readonly (readonly [calls: number, failed: number])[], interval = 1000) {
    const series = new PolledSeries()
    let total = counts(1000)
    series.add(-60_000, total)
    series.add(0, total)
    return seconds.map(([calls, failed], index) => {
      total = counts(total.calls + calls, total.failed + failed)
      series.add(interval * (index + 1), total)
      return series.verdict
    })
  }

  it('is almost never failing with 2% of random errors, and almost always with 10%', () => {
    const random = new Random(SEED)
    const shareOfFailing = (percent: number): number => {
      const countFailures = (): number =>
        Array.from({ length: 10 }).filter(() => random.chance(percent)).length
      const seconds = Array.from({ length: 10_000 }, () => [10, countFailures()] as const)
      return judgeSeconds(seconds).filter((each) => each === 'failing').length / seconds.length
    }
    const shares = { healthy: shareOfFailing(2), broken: shareOfFailing(10) }
    assert(shares.healthy < 0.005 && shares.broken > 0.9, JSON.stringify(shares))
  })

  it('is failing after five failures of rare calls, and healthy after one success', () => {
    const verdicts = judgeSeconds([...new Array(5).fill([1, 1]), [1, 0]], 60_000)
    assert.deepEqual(verdicts, ['tooFew', 'tooFew', 'tooFew', 'tooFew', 'failing', 'healthy'])
  })

  it('becomes failing with a steady share just above 5%', () => {
    assert.equal(judgeSeconds(new Array(60).fill([17, 1])).at(-1), 'failing')
  })

  it('uses failures of rare calls from before the first reading', () => {
    const series = new Series()
    const slots = [5, 4, 3, 2, 1].map((minutes): CallSlot => [60_000 * minutes, 1, 1])
    const { calls, age } = series.add(0, counts(100_000, 5), slots)
    assert.deepEqual([series.verdict, calls, age], ['failing', 1, 60])
  })
})
