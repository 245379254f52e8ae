import { C_NAME, type Contestants, pythonContestants } from './contestants.ts'
import {
  cProgram,
  formatInteger,
  formatRatio,
  formatTable,
  measureMedians,
  nodeProgram,
  type Program,
  start,
} from './measure.ts'

const HANDSHAKES = 2000
/** The limit of small messages for zeromq.js, so that its runs take about as long as the others. */
const MAX_ZEROMQ_MESSAGES = 300_000
const MECHANISMS = ['null', 'plain', 'curve']
/** The number of messages for each size, chosen so that a run takes about a second. */
const FLOWS = { '32 B': { size: 32, count: 3_000_000 }, '64 KiB': { size: 65_536, count: 4000 } }

type Measurements = Record<string, () => Promise<number>>

function contestants(): Contestants {
  const czmq = nodeProgram('secure.ts')
  return { [C_NAME]: cProgram('secure'), czmq, ...pythonContestants('secure.py') }
}

/**
 * Measures how many clients per second each server accepts. The clients run in a C process, 50 at a time;
 * each connects, makes one request and disconnects.
 */
export async function compareHandshakes(runs: number): Promise<string> {
  const tables: string[] = []
  for (const mechanism of MECHANISMS) {
    const rates = await measureMedians(runs, servers(mechanism))
    const rows = Object.entries(rates).map(([name, rate]) => [
      name,
      formatInteger(rate),
      formatRatio(rate, rates[C_NAME]),
    ])
    tables.push(formatTable([`${mechanism.toUpperCase()}, handshakes`, 'clients/s', '÷ C'], rows))
  }
  return tables.join('\n\n')
}

function servers(mechanism: string): Measurements {
  const all = Object.entries(contestants()).map(
    ([name, program]) => [name, () => measureHandshakes(program, 'serve', mechanism)] as const,
  )
  return {
    ...Object.fromEntries(all),
    'czmq, with a handler': () => measureHandshakes(nodeProgram('secure.ts'), 'handler', mechanism),
  }
}

async function measureHandshakes(program: Program, mode: string, mechanism: string): Promise<number> {
  const server = start(program, mode, mechanism)
  const clients = start(cProgram('secure'), 'connect', mechanism, HANDSHAKES, await server.line())
  const seconds = Number(await clients.line())
  await clients.ended
  server.finish()
  await server.ended
  return HANDSHAKES / seconds
}

/** Measures the throughput from and to C, with and without CURVE. */
export async function measureCurve(runs: number): Promise<string> {
  const tables: string[] = []
  for (const [size, flow] of Object.entries(FLOWS)) {
    for (const direction of ['receives', 'sends'] as const)
      tables.push(await flowTable(runs, `${direction} ${size}, tcp`, direction, flow))
  }
  return tables.join('\n\n')
}

interface Flow {
  size: number
  count: number
}

async function flowTable(
  runs: number,
  title: string,
  direction: 'receives' | 'sends',
  flow: Flow,
): Promise<string> {
  const c = cProgram('secure')
  const measure = (mechanism: string): Measurements =>
    Object.fromEntries(
      Object.entries({ ...contestants(), 'zeromq.js': nodeProgram('secure-zeromq.ts') }).map(
        ([name, program]) => {
          const own =
            name === 'zeromq.js' ? { ...flow, count: Math.min(flow.count, MAX_ZEROMQ_MESSAGES) } : flow
          const [receiver, sender] = direction === 'receives' ? [program, c] : [c, program]
          return [name, () => measureRate(receiver, sender, mechanism, own)]
        },
      ),
    )
  const plain = await measureMedians(runs, measure('null'))
  const secure = await measureMedians(runs, measure('curve'))
  const rows = Object.entries(secure).map(([name, value]) => [
    name,
    formatInteger(value),
    formatRatio(value, secure[C_NAME]),
    formatRatio(value, secure['zeromq.js']),
    formatInteger(plain[name] ?? Number.NaN),
    formatRatio(value, plain[name]),
  ])
  return formatTable(
    [title, 'CURVE, messages/s', '÷ C', '÷ zeromq.js', 'NULL, messages/s', 'CURVE ÷ NULL'],
    rows,
  )
}

async function measureRate(
  receiver: Program,
  sender: Program,
  mechanism: string,
  { size, count }: Flow,
): Promise<number> {
  const pull = start(receiver, 'pull', mechanism, count, size)
  const push = start(sender, 'push', mechanism, count, size, await pull.line())
  const seconds = Number(await pull.line())
  push.finish()
  await Promise.all([pull.ended, push.ended])
  return count / seconds
}
