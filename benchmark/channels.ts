import { formatTable, measureMedianLists, nodeProgram, start, withArguments } from './measure.ts'

const COUNT = 250_000
/** The channels that have a subscriber, by row title. */
const LISTENERS: Record<string, string[]> = {
  'no subscribers': [],
  'subscribers to `create`, `close`': ['create', 'close'],
  'subscribers to `send`, `receive`': ['send', 'receive'],
}

async function measureOverhead(names: string[]): Promise<number[]> {
  const running = start(withArguments(nodeProgram('channels.ts'), 'czmq', String(COUNT), ...names))
  const times = await running.line()
  await running.ended
  return times.split(' ').map(Number)
}

/** Measures the overhead of `node:diagnostics_channel` per message. */
export async function measureChannels(runs: number): Promise<string> {
  const measurements = Object.entries(LISTENERS).map(
    ([title, names]) => [title, () => measureOverhead(names)] as const,
  )
  const times = await measureMedianLists(runs, Object.fromEntries(measurements))
  const rows = Object.entries(times).map(([title, spent]) => [title, ...spent.map((each) => each.toFixed(0))])
  return formatTable(['nanoseconds per 32 B message, inproc, one thread', 'sends', 'receives'], rows)
}
