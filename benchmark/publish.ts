import { socketContestants } from './contestants.ts'
import { cProgram, measureMedians, type Program, start } from './measure.ts'
import { formatRateTable } from './throughput.ts'

const MESSAGE_COUNT = 100_000
const MESSAGE_BYTES = 32
const SUBSCRIBER_COUNT = 10

async function measureRate(publisher: Program, subscribers: Program): Promise<number> {
  const publishing = start(publisher, 'publish', MESSAGE_COUNT, MESSAGE_BYTES, SUBSCRIBER_COUNT)
  const receiving = start(subscribers, 'subscribe', MESSAGE_COUNT, SUBSCRIBER_COUNT, await publishing.line())
  const seconds = Number(await receiving.line())
  publishing.finish()
  await Promise.all([publishing.ended, receiving.ended])
  return MESSAGE_COUNT / seconds
}

/**
 * Measures publishing to ten subscribers in one C process, until the last subscriber has received everything.
 */
export async function measurePublishing(runs: number): Promise<string> {
  const subscribers = cProgram('publish')
  const measurements = Object.entries(socketContestants('publish')).map(
    ([name, program]) => [name, () => measureRate(program, subscribers)] as const,
  )
  const rates = await measureMedians(runs, Object.fromEntries(measurements))
  return formatRateTable(
    `publishes ${MESSAGE_BYTES} B to ${SUBSCRIBER_COUNT} subscribers, tcp`,
    rates,
    (MESSAGE_BYTES * SUBSCRIBER_COUNT) / 2 ** 20,
  )
}
