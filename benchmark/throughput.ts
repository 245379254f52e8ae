import {
  asyncSocketContestants,
  C_NAME,
  type Contestants,
  cThroughputPeer,
  largeReceivers,
  largeSenders,
  throughputContestants,
  v5Contestants,
} from './contestants.ts'
import {
  type Flow,
  formatInteger,
  formatRatio,
  formatTable,
  measureMedians,
  measureThroughput,
} from './measure.ts'

/** A flow with an optional lower message count, `slow`, for contestants that take ten times as long. */
interface Work extends Flow {
  slow?: number
}

/**
 * The number of messages for each size, chosen so that a run takes about a second. A shorter run would mostly
 * measure the warm-up: V8 compiles for 100 ms, and a receiver of large frames first touches 100 MiB of new
 * memory.
 */
const SIZES: Record<string, Work> = {
  '32 B': { size: 32, count: 3_000_000, slow: 400_000 },
  '1 KiB': { size: 1024, count: 600_000, slow: 200_000 },
  '64 KiB': { size: 65_536, count: 25_000 },
  '1 MiB': { size: 1_048_576, count: 2500 },
}
const SLOW_CONTESTANTS: readonly string[] = [
  'zeromq.js',
  'zeromq/v5-compat',
  'czmq namespaces',
  'base namespaces',
]
/** From this size on, copying and allocation matter, so the contestants for large messages are added. */
const LARGE_MESSAGE_BYTES = 65_536
const ENDPOINTS = { tcp: 'tcp://127.0.0.1:*', ipc: 'ipc://*' }

type Direction = 'receives' | 'sends' | 'sends to itself'

/** Measures receiving from C, for each size over TCP and IPC. Sockets use `for await`. */
export function measureReceiving(runs: number): Promise<string> {
  return measureAllSizes(runs, 'receives')
}

/** Measures sending to C, for each size over TCP and IPC. Sockets use `await send`. */
export function measureSending(runs: number): Promise<string> {
  return measureAllSizes(runs, 'sends')
}

/** Measures two processes of the same contestant, for each size over TCP. */
export async function measureBothEnds(runs: number): Promise<string> {
  const all = { [C_NAME]: cThroughputPeer(), ...asyncSocketContestants() }
  const tables: string[] = []
  for (const [size, flow] of Object.entries(SIZES)) {
    const rates = await measureMedians(runs, measurements(all, 'sends to itself', flow))
    tables.push(formatRateTable(`both ends, ${size}, tcp`, rates, flow.size / 2 ** 20))
  }
  return tables.join('\n\n')
}

async function measureAllSizes(runs: number, direction: Direction): Promise<string> {
  const tables: string[] = []
  for (const [size, flow] of Object.entries(SIZES)) {
    for (const [transport, endpoint] of Object.entries(ENDPOINTS)) {
      tables.push(
        await compareContestants(`${direction} ${size}, ${transport}`, runs, direction, {
          ...flow,
          endpoint,
        }),
      )
    }
  }
  return tables.join('\n\n')
}

/** Measures receiving and sending messages of three frames. */
export async function measureMultipart(runs: number): Promise<string> {
  const flow = { size: 32, count: 1_500_000, slow: 200_000, parts: 3 }
  const received = await compareContestants('receives 3 × 32 B, tcp', runs, 'receives', flow)
  return `${received}\n\n${await compareContestants('sends 3 × 32 B, tcp', runs, 'sends', flow)}`
}

/** Measures receiving and sending small messages with the API of zeromq.js 5. */
export async function measureV5(runs: number): Promise<string> {
  const flow = { size: 32, count: 2_000_000, slow: 200_000 }
  const rows: string[][] = []
  for (const direction of ['receives', 'sends'] as const) {
    const rates = await measureMedians(runs, measurements(v5Contestants(), direction, flow))
    for (const [name, rate] of Object.entries(rates))
      rows.push([`${name} ${direction}`, formatInteger(rate), formatRatio(rate, rates['zeromq/v5-compat'])])
  }
  return formatTable(['32 B, tcp', 'messages/s', '÷ zeromq/v5-compat'], rows)
}

async function compareContestants(
  title: string,
  runs: number,
  direction: Direction,
  flow: Work,
): Promise<string> {
  const more = direction === 'receives' ? largeReceivers : largeSenders
  const all =
    flow.size >= LARGE_MESSAGE_BYTES ? { ...throughputContestants(), ...more() } : throughputContestants()
  const rates = await measureMedians(runs, measurements(all, direction, flow))
  return formatRateTable(title, rates, (flow.size * (flow.parts ?? 1)) / 2 ** 20)
}

function measurements(
  all: Contestants,
  direction: Direction,
  { slow, ...flow }: Work,
): Record<string, () => Promise<number>> {
  const c = cThroughputPeer()
  return Object.fromEntries(
    Object.entries(all).map(([name, program]) => {
      const own = slow !== undefined && isSlow(name, flow) ? { ...flow, count: slow } : flow
      const [receiver, sender] = [direction === 'sends' ? c : program, direction === 'receives' ? c : program]
      return [name, () => measureThroughput(receiver, sender, own)]
    }),
  )
}

/**
 * Returns whether a contestant gets the lower message count. pyzmq is slow with multipart messages, because
 * its multipart functions are written in Python.
 */
function isSlow(name: string, { parts = 1 }: Flow): boolean {
  return SLOW_CONTESTANTS.includes(name) || (name === 'pyzmq' && parts > 1)
}

/** Returns a table of each contestant's messages and MiB per second, with ratios to C and zeromq.js. */
export function formatRateTable(title: string, rates: Record<string, number>, mebibytes: number): string {
  const rows = Object.entries(rates).map(([name, rate]) => [
    name,
    formatInteger(rate),
    (rate * mebibytes).toFixed(mebibytes * rate < 100 ? 1 : 0),
    formatRatio(rate, rates[C_NAME]),
    formatRatio(rate, rates['zeromq.js']),
  ])
  return formatTable([title, 'messages/s', 'MiB/s', '÷ C', '÷ zeromq.js'], rows)
}
