// Random pipelines whose senders may fail: a loop ends without an error only if every message has arrived, and none hangs.
// `SEED=7 CASES=1000 npm test -- FILE` tries others.

import assert from 'node:assert/strict'
import { describePatched } from '../../helpers/patched.ts'
import { Random, SEED } from '../../helpers/random.ts'
import { drawEndsPlan, type EndsPlan } from './ends-plan.ts'
import { type EndsOutcome, EndsRun } from './ends-run.ts'

const CASE_COUNT = Number(process.env.CASES ?? 120)
const CONCURRENT_CASES = 8
/** The errors of a receiver that is closed because another has failed. */
const STOPPED = ['ECONNABORTED', 'EAGAIN', 'EBADF']

function judge({ senders }: EndsPlan, { loops, ends, received }: EndsOutcome): void {
  assert.ok(![...loops, ...ends].includes('hangs'), 'a hang')
  const errors = loops.includes('ECONNRESET') ? ['ECONNRESET', ...STOPPED] : []
  assert.ok(
    loops.every((each) => each === 'ended' || errors.includes(each)),
    'an unexpected error',
  )
  if (senders.every(({ fate }) => fate === 'end'))
    assert.ok(
      [...loops, ...ends].every((each) => each === 'ended'),
      'a false alarm',
    )
  if (senders.some(({ fate }) => ['close', 'drop', 'kill'].includes(fate)))
    assert.ok(!loops.includes('ended'), 'a failed sender looks finished')
  if (loops.some((each) => each !== 'ended')) return

  for (const [index, { count }] of senders.entries()) {
    const shares = received.map((list) =>
      list.flatMap(([from, number]) => (from === index && number >= 0 ? number : [])),
    )
    const sort = (numbers: number[]): number[] => numbers.toSorted((one, other) => one - other)
    assert.deepEqual(sort(shares.flat()), [...Array(count).keys()], 'a wrong result in silence')
    assert.deepEqual(shares, shares.map(sort), 'a wrong order')
  }
}

async function check(plan: EndsPlan): Promise<string[]> {
  using run = new EndsRun(plan)
  const outcome = await run.run()
  try {
    judge(plan, outcome)
    return []
  } catch (error) {
    return [`${(error as Error).message}: ${JSON.stringify({ ...outcome, received: undefined, ...plan })}`]
  }
}

describePatched('random pipelines with senders or drain', function () {
  this.timeout(300_000 + CASE_COUNT * 1000)

  it('end after every message, or fail', async () => {
    const random = new Random(SEED)
    const plans = Array.from({ length: CASE_COUNT }, () => drawEndsPlan(random.fork())).values()
    const problems: string[] = []
    const work = async (): Promise<void> => {
      for (const plan of plans) problems.push(...(await check(plan)))
    }
    await Promise.all(Array.from({ length: CONCURRENT_CASES }, work))
    assert.deepEqual(problems, [])
  })
})
