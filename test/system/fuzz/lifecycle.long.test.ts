import assert from 'node:assert/strict'
import { listProblems, runTask } from './campaign.ts'
import { COSTLY_OPERATIONS } from './exceptions.ts'
import { calls, situations } from './lifecycle.ts'
import { isKnown, selectOperations } from './plan.ts'

const DEADLINE_MS = 400_000
function notStarted(): never {
  throw new Error('nothing is called')
}

/** Only one in this many calls is made. `npm test -- fuzz --plan lifecycle` makes all. */
const SAMPLING_INTERVAL = 11

describe('every operation on objects in every state', function () {
  this.timeout(2 * DEADLINE_MS)

  it('returns, or throws an error with a code', async () => {
    const { length } = selectOperations()
    const task = {
      plan: 'lifecycle',
      seed: 1,
      some: SAMPLING_INTERVAL,
      first: 0,
      last: length,
      stride: 1,
      milliseconds: DEADLINE_MS,
    } as const
    const report = await runTask(task)
    assert.deepEqual(listProblems(task, report), [])
    assert.equal(
      report.tally.cases,
      selectOperations().filter((_, index, all) => !isKnown(index, all)).length,
    )
    assert.ok(report.tally.calls > 1000, `${report.tally.calls} calls`)
  })

  it('is planned for all classes, and the exclusion list names only existing operations', () => {
    const all = selectOperations()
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
    for (const name of Object.keys(COSTLY_OPERATIONS))
      assert.ok(
        all.some((each) => each.name === name),
        name,
      )
  })
})
