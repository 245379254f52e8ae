import assert from 'node:assert/strict'
import { complaints, runTask } from './campaign.ts'
import { LASTING } from './exceptions.ts'
import { calls, situations } from './lifecycle.ts'
import { isKnown, tried } from './plan.ts'

const DEADLINE = 120_000
function notStarted(): never {
  throw new Error('nothing is called')
}

/** Only one in this many calls is made. `npm run fuzz -- --plan lifecycle` makes all. */
const EVERY = 11

describe('every operation on objects in every state', function () {
  this.timeout(2 * DEADLINE)

  it('returns, or throws an error with a code', async () => {
    const { length } = tried()
    const task = {
      plan: 'lifecycle',
      seed: 1,
      some: EVERY,
      first: 0,
      last: length,
      stride: 1,
      milliseconds: DEADLINE,
    } as const
    const report = await runTask(task)
    assert.deepEqual(complaints(task, report), [])
    assert.equal(report.tally.cases, tried().filter((_, index, all) => !isKnown(index, all)).length)
    assert.ok(report.tally.calls > 1000, `${report.tally.calls} calls`)
  })

  it('covers all classes, and excludes only operations that exist', () => {
    const all = tried()
    const planned = all.flatMap((operation, index) =>
      [...calls(index, operation, notStarted)].map(([name]) => name),
    )
    for (const kind of ['zframe', 'zmsg', 'zloop', 'zsocket', 'zsock', 'Push', 'Observer', 'types.Message']) {
      for (const state of Object.keys(situations)) {
        assert.ok(
          planned.some((each) => each.endsWith(`, ${kind} ${state}`)),
          `${kind} ${state}`,
        )
      }
    }
    for (const name of Object.keys(LASTING))
      assert.ok(
        all.some((each) => each.name === name),
        name,
      )
  })
})
