import assert from 'node:assert/strict'
import { SliceLimits } from '../../src/server/slice-limits.ts'

/** A daemon's load. Times are in milliseconds. */
interface Load {
  /** The other work in each event loop iteration. */
  otherWork: number
  /** The work of a call, and whether it is done later in the event loop iteration. */
  cost: number
  isDeferred: boolean
  /** The number of calls that wait at the start of each slice. */
  waiting: number
}

const TIMEOUT_MS = 1000

/** Simulates slices, and returns the number of calls and the duration of the last event loop iteration. */
function simulate(
  limits: SliceLimits,
  { otherWork, cost, isDeferred, waiting }: Load,
  slices: number,
): [number, number] {
  let [handled, iteration] = [0, 0]
  for (let count = 0; count < slices; count++) {
    handled = Math.min(waiting, limits.quota, isDeferred ? waiting : Math.floor(limits.duration / cost) + 1)
    iteration = handled * cost + otherWork
    const [end, hasEmptiedQueue] = [isDeferred ? 0 : handled * cost, handled === waiting]
    const report = { start: 0, end, handled, timeout: TIMEOUT_MS, hasEmptiedQueue }
    limits.update({ ...report, hasLeftCallsRunning: isDeferred }, iteration)
  }
  return [handled, iteration]
}

describe("the limits of a daemon's slices", () => {
  for (const isDeferred of [false, true]) {
    const kind = isDeferred ? 'asynchronous' : 'synchronous'

    for (const otherWork of [20, 60, 400])
      it(`let all ${kind} calls pass beside ${otherWork} ms of other work, also after a stall`, () => {
        const [limits, load] = [new SliceLimits(), { otherWork, cost: 0.25, isDeferred, waiting: 50 }]
        assert.equal(simulate(limits, load, 2)[0], 50)
        assert.equal(limits.estimateTime(1000), 0)
        simulate(limits, { ...load, otherWork: 5000 }, 1)
        assert.equal(simulate(limits, load, 10)[0], 50)
      })

    it(`keep iterations short if there are too many ${kind} calls`, () => {
      const limits = new SliceLimits()
      const [, iteration] = simulate(limits, { otherWork: 0, cost: 2, isDeferred, waiting: 1000 }, 20)
      assert.ok(iteration < TIMEOUT_MS / 10, `${iteration} ms`)
      assert.equal(limits.estimateTime(1000), 2000)
    })
  }
})
