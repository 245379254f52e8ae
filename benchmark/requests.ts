import { C_NAME, socketContestants, spinningContestants } from './contestants.ts'
import { keepAwake } from './keep-awake.ts'
import {
  cProgram,
  formatInteger,
  formatRatio,
  formatTable,
  measureMedianLists,
  measureMedians,
  type Program,
  start,
} from './measure.ts'

const ROUND_TRIPS = 15_000
const MESSAGE_BYTES = 32
const DEALER_COUNT = 1000

/** Runs a program against a C echo server, and returns the numbers that the program prints. */
async function runAgainstEcho(
  program: Program,
  numbers: number,
  ...args: (string | number)[]
): Promise<number[]> {
  const echo = start(cProgram('requests'), 'echo', 'tcp://127.0.0.1:*')
  const running = start(program, ...args, await echo.line())
  const values: number[] = []
  while (values.length < numbers) values.push(Number(await running.line()))
  await running.ended
  echo.finish()
  await echo.ended
  return values
}

/**
 * Measures round trips with the same contestant at both ends. It also runs with the cores kept awake, because
 * waking an idle core can take long enough to hide the differences.
 */
export async function measureRoundTrip(runs: number): Promise<string> {
  const idle = await compareRoundTrips(runs, 'idle cores')
  const stopLoops = keepAwake()
  const awake = await compareRoundTrips(runs, 'cores kept awake').finally(stopLoops)
  return `${idle}\n\n${awake}`
}

async function compareRoundTrips(runs: number, condition: string): Promise<string> {
  const measure = async (program: Program) => {
    const reply = start(program, 'reply', ROUND_TRIPS, 'tcp://127.0.0.1:*')
    const request = start(program, 'request', ROUND_TRIPS, MESSAGE_BYTES, await reply.line())
    const seconds = Number(await request.line())
    await Promise.all([request.ended, reply.ended])
    return (seconds * 1e6) / ROUND_TRIPS
  }
  const all = Object.entries({ ...socketContestants('requests'), ...spinningContestants() }).map(
    ([name, program]) => [name, () => measure(program)] as const,
  )
  const times = await measureMedians(runs, Object.fromEntries(all))
  const rows = Object.entries(times).map(([name, time]) => [
    name,
    time.toFixed(1),
    formatRatio(time, times[C_NAME]),
    formatRatio(time, times['zeromq.js']),
  ])
  return formatTable(
    [`round trip of ${MESSAGE_BYTES} B, tcp, ${condition}`, 'microseconds', '÷ C', '÷ zeromq.js'],
    rows,
  )
}

/** Measures many sockets in one process. Each connects, sends a request and receives the reply. */
export async function measureManySockets(runs: number): Promise<string> {
  const measure = async (program: Program) => {
    const [seconds = Number.NaN, first = Number.NaN] = await runAgainstEcho(
      program,
      2,
      'dealers',
      DEALER_COUNT,
    )
    const [, average = Number.NaN] = await runAgainstEcho(program, 2, 'dealers', 4 * DEALER_COUNT)
    return [seconds, first, (4 * average - first) / 3]
  }
  const all = Object.entries(socketContestants('requests')).map(
    ([name, program]) => [name, () => measure(program)] as const,
  )
  const results = await measureMedianLists(runs, Object.fromEntries(all))
  const [cTime] = results[C_NAME] ?? []
  const rows = Object.entries(results).map(([name, [seconds = Number.NaN, ...bytes]]) => [
    name,
    formatInteger(seconds * 1000),
    formatRatio(seconds, cTime),
    ...bytes.map((each) => (each / 1024).toFixed(1)),
  ])
  return formatTable(
    [
      `${formatInteger(DEALER_COUNT)} sockets, one round trip each`,
      'milliseconds',
      '÷ C',
      'KiB per socket',
      'KiB per socket, next 3,000',
    ],
    rows,
  )
}
