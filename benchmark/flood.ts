import { asyncSocketContestants } from './contestants.ts'
import {
  cProgram,
  formatInteger,
  formatTable,
  measureMedianLists,
  type Program,
  start,
  withArguments,
} from './measure.ts'

const FLOOD_SECONDS = 2
/** More messages than any contestant can receive during one run. */
const MESSAGE_COUNT = 100_000_000

async function measureDelays(receiver: Program, sender: Program): Promise<number[]> {
  const pull = start(receiver, 'flood', FLOOD_SECONDS, 'tcp://127.0.0.1:*')
  const push = start(sender, 'push', MESSAGE_COUNT, 32, 1, await pull.line())
  const values = (await pull.line()).split(' ').map(Number)
  await pull.ended
  push.stop()
  await push.ended
  return values
}

/** Measures how late timers fire while C sends as fast as it can. */
export async function measureFlood(runs: number): Promise<string> {
  const sender = withArguments(cProgram('throughput'), 'zmq')
  const all = Object.entries(asyncSocketContestants()).map(
    ([name, program]) => [name, () => measureDelays(program, sender)] as const,
  )
  const results = await measureMedianLists(runs, Object.fromEntries(all))
  const rows = Object.entries(results).map(([name, [median = 0, p99 = 0, max = 0, rate = 0]]) => [
    name,
    median.toFixed(2),
    p99.toFixed(2),
    max.toFixed(2),
    formatInteger(rate),
  ])
  return formatTable(
    ['a timer of 1 ms during a flood of 32 B', 'median, ms', '99th percentile', 'longest', 'messages/s'],
    rows,
  )
}
