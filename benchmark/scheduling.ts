// Measures the gain and the cost of Linux's SCHED_BATCH for libzmq's I/O threads. Such a thread does not
// preempt the sender when it wakes, so it writes messages later, and more of them at once.

import { czmqWith, nodeProgram } from './contestants.ts'
import { flowStarters, SIZES } from './flows.ts'
import { withBusyLoops } from './method/busy-loops.ts'
import { compareJobs, compareRates, mapValues, type Results, type Sample } from './method/compare.ts'
import { type Program, start } from './method/programs.ts'
import { selectRows, settings } from './method/settings.ts'
import { tabulate } from './method/tables.ts'

const POLICIES: Record<string, Record<string, string>> = {
  SCHED_BATCH: { SCHEDULING_POLICY: '3' },
  default: {},
}
const MESSAGE_COUNT = 200
const PEERS = ['default']

function compareDelays(program: Program): Promise<Results> {
  const count = settings.smoke ? 5 : MESSAGE_COUNT
  const jobs = mapValues(POLICIES, (env) => async () => {
    const receiver = start({ ...program, env }, count)
    const sender = start({ ...program, env }, count, await receiver.line())
    const sample = JSON.parse(await receiver.line()) as Sample
    await Promise.all([sender.stop(), receiver.stop()])
    return sample
  })
  return compareJobs(jobs)
}

/** Returns tables of the rate of small messages, and of the delay of a message whose sender then computes. */
export async function measureScheduling(): Promise<string> {
  const rates = await tabulate(
    { title: 'messages per second, tcp', peers: PEERS },
    { '32 B': SIZES['32 B'] },
    (flow) => compareRates(flowStarters(mapValues(POLICIES, czmqWith), 'both', flow), flow),
  )
  const program = nodeProgram('delay.ts')
  const conditions = {
    'idle cores': () => compareDelays(program),
    'one core': () =>
      compareDelays({ command: 'taskset', args: ['-c', '0', program.command, ...program.args] }),
    'busy cores': () => withBusyLoops('other', () => compareDelays(program)),
  }
  const delays: Record<string, Results> = {}
  for (const [title, measure] of selectRows(conditions)) delays[title] = await measure()
  const format = (title: string, key: string) =>
    tabulate({ title, key, peers: PEERS }, delays, async (results) => results)
  return [
    rates,
    await format('delay in µs, median', 'median'),
    await format('delay in µs, 99th percentile', 'p99'),
  ].join('\n\n')
}
