import assert from 'node:assert/strict'
import { selectBatch, TICK_MS } from '../../src/http/dashboard/schedule.ts'

const NEVER = Number.POSITIVE_INFINITY

/** Returns how often each instance is polled in 20 s. The first `wanted` instances are always due. */
function countPolls(count: number, wanted: number = 0): number[] {
  const all = Array.from({ length: count }, (_, index) => ({
    polledAt: -1000,
    pollDueAt: index < wanted ? 0 : NEVER,
    asked: 0,
  }))
  for (let now = 0; now < 20_000; now += TICK_MS)
    for (const each of selectBatch(all, now)) Object.assign(each, { polledAt: now, asked: each.asked + 1 })
  return all.map(({ asked }) => asked)
}

describe("the dashboard's polling schedule", () => {
  it('polls each instance once a second, up to 50 instances a second', () => {
    assert.deepEqual(new Set(countPolls(50)), new Set([20]))
    assert.deepEqual(new Set(countPolls(1000)), new Set([1]))
  })

  it('polls prioritised instances more often, without exceeding the rate limit or starving other instances', () => {
    assert.deepEqual(countPolls(1000, 2).slice(0, 3), [20, 20, 1])
    const counts = countPolls(200, 100)
    assert.equal(
      counts.reduce((sum, each) => sum + each),
      1000,
    )
    assert(Math.min(...counts) > 0)
  })

  it('exempts new instances from the rate limit, and skips instances with a pending request', () => {
    const all = [NEVER, ...new Array<number>(100).fill(-NEVER), ...new Array<number>(100).fill(0)]
    const due = selectBatch(
      all.map((polledAt) => ({ polledAt, pollDueAt: NEVER })),
      5000,
    )
    assert.deepEqual(
      due.map(({ polledAt }) => polledAt),
      all.slice(1, 126),
    )
  })
})
