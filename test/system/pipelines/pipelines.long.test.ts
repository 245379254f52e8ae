// Random pipelines: the sender always ends. If no peer has failed, it succeeds, and every message arrives. Otherwise it
// reports the loss, unless that fits into the buffers behind its own system.
// `SEED=7 CASES=60 ROUNDS=2000 npm test -- FILE` tries others. A round is a case without long pauses.

import assert from 'node:assert/strict'
import { Certificate, Context } from '../../../src/index.ts'
import { areProgramsRequired } from '../../helpers/describe-with.ts'
import { isLinux } from '../../helpers/linux.ts'
import { describePatched } from '../../helpers/patched.ts'
import { Random, SEED } from '../../helpers/random.ts'
import { itConcurrently } from '../../helpers/together.ts'
import type { Stage } from './peers.ts'
import { drawPlan, type Plan } from './plan.ts'
import { DEADLINE_MS, runRound } from './round.ts'
import { python, StockPeers } from './stock-peers.ts'

const CASE_COUNT = Number(process.env.CASES ?? 20)
const ROUND_COUNT = Number(process.env.ROUNDS ?? 100)
const ROUNDS_AT_ONCE = 24
const MAX_ROUND_MS = 2000

function drawPlans(count: number, pace: 'quick' | 'slow'): Plan[] {
  const random = new Random(SEED)
  const plans = Array.from({ length: count }, () => drawPlan(random.fork(), pace))
  if (python !== null || areProgramsRequired) return plans
  return plans.map((plan) => (plan.library === 'pyzmq' ? { ...plan, library: 'zeromq.js' } : plan))
}

function createStage(): Stage & AsyncDisposable {
  const resources = new AsyncDisposableStack()
  return {
    context: resources.use(new Context()),
    rejectingContext: resources.use(new Context()),
    certificate: Certificate.generate(),
    stockPeers: resources.use(new StockPeers()),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  }
}

/** Resolves to a line for each round that has failed. */
async function runRounds(plans: Plan[], stage: Stage): Promise<string[]> {
  const failures: string[] = []
  const remaining = plans.values()
  const work = async (): Promise<void> => {
    for (const plan of remaining)
      await runRound(plan, stage).catch((error) => failures.push(`${JSON.stringify(plan)}: ${error}`))
  }
  await Promise.all(Array.from({ length: ROUNDS_AT_ONCE }, work))
  return failures
}

// Other systems can drop the unread bytes of a connection that is reset, and Windows hides its buffers
if (isLinux)
  describePatched('a random pipeline', function () {
    this.timeout(DEADLINE_MS + 90_000)
    let stage: Stage & AsyncDisposable
    before(() => {
      stage = createStage()
    })
    const cases = drawPlans(CASE_COUNT, 'slow').map((plan) => [
      JSON.stringify(plan),
      () => runRound(plan, stage),
    ])
    itConcurrently(Object.fromEntries(cases))
    before(() => stage[Symbol.asyncDispose]())

    it(`has no hang and no silent loss in ${ROUND_COUNT} quick rounds`, async function () {
      this.timeout(DEADLINE_MS + ROUND_COUNT * MAX_ROUND_MS)
      await using quickStage = createStage()
      assert.equal((await runRounds(drawPlans(ROUND_COUNT, 'quick'), quickStage)).join('\n'), '')
    })
  })
