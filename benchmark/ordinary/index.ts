// Compares czmq with zeromq.js in the ways that ordinary programs use sockets. Both ends use the same library.

import { baseEntry } from '../contestants.ts'
import {
  formatInteger,
  formatRatio,
  formatTable,
  measureMedianLists,
  measureMedians,
  nodeProgram,
  type Program,
  type RunningProgram,
  start,
  withArguments,
} from '../measure.ts'
import { ROWS } from './rows.ts'

/** V8 optimises during the first thousands of messages. The warm-up ends at either limit. */
const WARM_UP_MESSAGES = 5000
const MAX_WARM_UP_TURNS = 10

/** The running client and server of one library. */
interface Pair {
  /** Runs a turn. Resolves to its number of messages, their rate, and the CPU microseconds for each. */
  runTurn: () => Promise<[count: number, rate: number, cpuTime: number]>
  stop: () => void
}

function listLibraries(): Record<string, string> {
  const base = baseEntry()
  return { czmq: 'czmq', zeromq: 'zeromq', ...(base && { base }) }
}

/** Returns a table of all rows, or of those whose titles contain the environment variable `ROW`. */
export async function measureOrdinaryUse(runs: number): Promise<string> {
  const program = nodeProgram('ordinary.ts')
  const rows: string[][] = []
  for (const title of Object.keys(ROWS).filter((each) => each.includes(process.env.ROW ?? ''))) {
    const { czmq = [], zeromq = [], base } = await measureRow(program, title, 2 * runs - 1)
    const [[, rate = 0, cpuTime = 0], [, peerRate = 0, peerCpuTime = 0]] = [czmq, zeromq]
    const cells = [
      formatInteger(rate),
      formatInteger(peerRate),
      formatRatio(rate, peerRate),
      formatRatio(cpuTime, peerCpuTime),
    ]
    rows.push([title, ...cells, ...(base ? [formatRatio(rate, base[1]), formatRatio(cpuTime, base[2])] : [])])
  }
  const head = ['messages per second', 'czmq', 'zeromq.js', 'rate ÷ zeromq.js', 'CPU time ÷ zeromq.js']
  return formatTable([...head, ...(baseEntry() ? ['rate ÷ base', 'CPU time ÷ base'] : [])], rows)
}

async function measureRow(program: Program, title: string, turns: number): Promise<Record<string, number[]>> {
  const pairs = new Map<string, Pair>()
  try {
    for (const [name, library] of Object.entries(listLibraries()))
      pairs.set(name, await startPair(withArguments(program, library, title), title))
    for (const { runTurn } of pairs.values())
      for (
        let [turn, count] = [0, 0];
        turn < 2 || (turn < MAX_WARM_UP_TURNS && count < WARM_UP_MESSAGES);
        turn++
      )
        count += (await runTurn())[0]
    return await measureMedianLists(
      turns,
      Object.fromEntries([...pairs].map(([name, pair]) => [name, pair.runTurn])),
    )
  } finally {
    for (const pair of pairs.values()) pair.stop()
  }
}

async function startPair(program: Program, title: string): Promise<Pair> {
  const server = start(program)
  const client = start(program, await server.line())
  await client.line()
  const readCpuTime = async () => (await ask(server, 'cpu')) + (await ask(client, 'cpu'))
  return {
    async runTurn() {
      const before = await readCpuTime()
      const startedAt = performance.now()
      const count = await ask(client, 'turn')
      if (ROWS[title]?.waitsForServer) await server.line()
      const seconds = (performance.now() - startedAt) / 1000
      return [count, count / seconds, ((await readCpuTime()) - before) / count]
    },
    stop() {
      client.stop()
      server.stop()
    },
  }
}

async function ask(peer: RunningProgram, command: string): Promise<number> {
  peer.write(command)
  return Number(await peer.line())
}

/** Returns a table of a process's first round trips, also without V8's optimising compiler. */
export async function measureWarmUp(runs: number): Promise<string> {
  const program = nodeProgram('warm-up.ts')
  const unoptimised = { ...program, args: ['--no-opt', ...program.args, 'czmq'] }
  const programs = Object.entries(listLibraries())
    .map(([name, library]): [string, Program] => [name, withArguments(program, library)])
    .concat([['czmq, `node --no-opt`', unoptimised]])
  const rows: string[][] = []
  for (const endpoint of ['inproc://warm-up', 'tcp://127.0.0.1:*']) {
    const measurements = programs.map(([name, each]) => [name, () => measureSeconds(each, endpoint)] as const)
    const times = await measureMedians(3 * runs, Object.fromEntries(measurements))
    for (const [name, seconds] of Object.entries(times))
      rows.push([
        `${name}, ${endpoint.split(':')[0]}`,
        formatInteger(seconds * 1000),
        formatRatio(times.zeromq ?? 0, seconds),
      ])
  }
  return formatTable(['the first 1,000 round trips', 'milliseconds', 'rate ÷ zeromq.js'], rows)
}

async function measureSeconds(program: Program, endpoint: string): Promise<number> {
  const running = start(program, endpoint)
  const seconds = Number(await running.line())
  await running.ended
  return seconds
}
