// Random pipelines whose second run starts while the first is still busy or waiting: a loop ends without an error only
// if it has exactly its senders' messages. `SEED=7 CASES=1000 npm test -- FILE` tries others.

import assert from 'node:assert/strict'
import { describePatched } from '../../helpers/patched.ts'
import { Random, SEED } from '../../helpers/random.ts'
import { type RunOutcome, TwoRuns, type TwoRunsPlan } from './second-run.ts'

const CASE_COUNT = Number(process.env.CASES ?? 48)
const CONCURRENT_CASES = 8

function drawPlan(random: Random): TwoRunsPlan {
  const firstRun = random.pick('busy', 'busy', 'waiting')
  const transport = firstRun === 'busy' ? random.pick('tcp', 'tcp', 'ipc', 'ws') : random.pick('tcp', 'ws')
  const binder = random.pick('source', 'sink')
  const drawDelay = (): number => random.pick(0, 0, 30, 250)

  // Over ipc://, the first source cannot finish while its sink's queue is full
  const mustFitQueue = firstRun === 'busy' && transport === 'ipc'
  return {
    firstRun,
    transport,
    binder,
    way: random.pick('loop', 'json', 'batches', 'consume', 'stream', 'poll'),
    counts: [random.pick(1, 50, 900, mustFitQueue ? 900 : 3000), random.pick(0, 1, 50, 3000)],
    overlap: random.pick(0, 150, 600),
    delays: { source: drawDelay(), middle: drawDelay(), sink: drawDelay() },
  }
}

function judge({ firstRun, counts }: TwoRunsPlan, outcomes: RunOutcome[]): void {
  const stages = outcomes.flatMap(({ source, sink }) => [source, sink])
  assert.ok(!stages.includes('hangs'), 'a hang')

  for (const [run, { source, sink, received }] of outcomes.entries()) {
    if (sink !== 'ended') continue
    // If the first source still has its address, the second fails visibly, and the new stages finish the first run
    // They also do so if the second source starts late. That source then finds no receiver, and never ends
    const isLeftOver = firstRun === 'waiting' && source === 'stopped' && received[0]?.[0] === 0
    const origin = source === 'EADDRINUSE' || isLeftOver ? 0 : run
    const expected = Array.from({ length: counts[origin] ?? 0 }, (_, number) => [origin, number])
    const sorted = received.toSorted(([, one = 0], [, other = 0]) => one - other)
    assert.ok(JSON.stringify(sorted) === JSON.stringify(expected), `a wrong result in run ${run}`)
  }

  if (firstRun === 'busy')
    assert.ok(
      stages.every((each) => each === 'ended'),
      'a false alarm',
    )
}

async function check(plan: TwoRunsPlan): Promise<string[]> {
  using runs = new TwoRuns(plan)
  const outcomes = await runs.run()
  try {
    judge(plan, outcomes)
    return []
  } catch (error) {
    const summary = outcomes.map((each) => ({ ...each, received: each.received.length }))
    return [`${(error as Error).message}: ${JSON.stringify({ summary, ...plan })}`]
  }
}

describePatched('random pipelines that run twice', function () {
  this.timeout(300_000 + CASE_COUNT * 1000)

  it('never mix the messages of their runs', async () => {
    const random = new Random(SEED)
    const plans = Array.from({ length: CASE_COUNT }, () => drawPlan(random.fork())).values()
    const problems: string[] = []
    const work = async (): Promise<void> => {
      for (const plan of plans) problems.push(...(await check(plan)))
    }
    await Promise.all(Array.from({ length: CONCURRENT_CASES }, work))
    assert.deepEqual(problems, [])
  })
})
