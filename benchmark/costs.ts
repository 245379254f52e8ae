/**
 * Measures the resource usage per message. A short run is subtracted from a long one, to exclude start-up and
 * warm-up.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  type Contestants,
  canRun,
  cThroughputPeer,
  largeReceivers,
  socketContestants,
  throughputContestants,
} from './contestants.ts'
import {
  BUILD_FOLDER,
  cProgram,
  type Flow,
  formatTable,
  measureMedianLists,
  type Program,
  type RunningProgram,
  start,
} from './measure.ts'

/** One value for the measured program, and one for its peer. */
interface Ends<T> {
  own: T
  peer: T
}

interface Job {
  count: number
  /** The peer, a C program. */
  peer: Program
  /** Transfers `count` messages. Resolves when only the last output line of each program is unread. */
  run: (programs: Ends<Program>, count: number) => Promise<Ends<RunningProgram>>
}

const ANY_PORT = 'tcp://127.0.0.1:*'
const COLUMNS = ['user µs', 'system µs', 'page faults', 'context switches', "the peer's CPU µs"]
const MESSAGES: Record<string, Required<Flow>> = {
  '3 × 32 B, tcp': { size: 32, parts: 3, count: 500_000, endpoint: ANY_PORT },
  '64 KiB, ipc': { size: 2 ** 16, parts: 1, count: 25_000, endpoint: 'ipc://*' },
  '1 MiB, tcp': { size: 2 ** 20, parts: 1, count: 2500, endpoint: ANY_PORT },
  '1 MiB, ipc': { size: 2 ** 20, parts: 1, count: 2500, endpoint: 'ipc://*' },
}

/** Measures CPU time, page faults, context switches and system calls. */
export async function measureCosts(runs: number): Promise<string> {
  const tables: string[] = []
  for (const [name, message] of Object.entries(MESSAGES)) {
    tables.push(
      await usageTable(`sending ${name}`, runs, throughputContestants(), throughputJob('push', message)),
    )
    const receivers =
      message.parts === 1 ? { ...throughputContestants(), ...largeReceivers() } : throughputContestants()
    tables.push(await usageTable(`receiving ${name}`, runs, receivers, throughputJob('pull', message)))
  }
  const trips = { count: 10_000, peer: cProgram('requests'), run: runRoundTrips }
  tables.push(await usageTable('a round trip', runs, socketContestants('requests'), trips))
  if (canRun('strace', ['-V'])) tables.push(await measureSystemCalls())
  return tables.join('\n\n')
}

function throughputJob(measured: 'push' | 'pull', message: Required<Flow>): Job {
  const run: Job['run'] = async ({ own, peer }, count) => {
    const args = [count, message.size, message.parts]
    const pull = start(measured === 'pull' ? own : peer, 'pull', ...args, message.endpoint)
    const push = start(measured === 'push' ? own : peer, 'push', ...args, await pull.line())
    await pull.line()
    push.finish()
    return measured === 'pull' ? { own: pull, peer: push } : { own: push, peer: pull }
  }
  return { count: message.count, peer: cThroughputPeer(), run }
}

async function runRoundTrips(programs: Ends<Program>, count: number): Promise<Ends<RunningProgram>> {
  const peer = start(programs.peer, 'echo', ANY_PORT)
  const own = start(programs.own, 'request', count, 32, await peer.line())
  await own.line()
  peer.finish()
  return { own, peer }
}

async function usageTable(title: string, runs: number, all: Contestants, job: Job): Promise<string> {
  const measurements = Object.entries(all).map(
    ([name, program]) =>
      [name, () => measurePerMessage((count) => measureUsage(job, program, count), job.count)] as const,
  )
  const results = await measureMedianLists(runs, Object.fromEntries(measurements))
  return formatTable([title, ...COLUMNS], Object.entries(results).map(formatRow))
}

async function measureUsage(job: Job, program: Program, count: number): Promise<number[]> {
  const counter = cProgram('usage')
  const { own, peer } = await job.run(
    { own: wrapProgram(counter, program), peer: wrapProgram(counter, job.peer) },
    count,
  )
  const numbers = async (running: RunningProgram) => (await running.line()).split(' ').map(Number)
  const [user = Number.NaN, system = Number.NaN] = await numbers(peer)
  return [...(await numbers(own)), user + system]
}

async function measureSystemCalls(): Promise<string> {
  const file = join(BUILD_FOLDER, 'system-calls.txt')
  const strace = { command: 'strace', args: ['-f', '-c', '-U', 'calls', '-o', file] }
  const rows: string[][] = []
  for (const [name, program] of Object.entries(socketContestants('requests'))) {
    const calls = async (count: number) => {
      const { own } = await runRoundTrips(
        { own: wrapProgram(strace, program), peer: cProgram('requests') },
        count,
      )
      await own.ended
      return [Number(/(\d+) total/.exec(readFileSync(file, 'utf8'))?.[1])]
    }
    rows.push(formatRow([name, await measurePerMessage(calls, 1000)]))
  }
  return formatTable(['a round trip', 'system calls'], rows)
}

function wrapProgram(wrapper: Program, program: Program): Program {
  return { ...program, command: wrapper.command, args: [...wrapper.args, program.command, ...program.args] }
}

async function measurePerMessage(
  measure: (count: number) => Promise<number[]>,
  count: number,
): Promise<number[]> {
  const warmUp = count / 4
  const [short, long] = [await measure(warmUp), await measure(warmUp + count)]
  return long.map((value, index) => (value - (short[index] ?? 0)) / count)
}

function formatRow([name, values]: [string, number[]]): string[] {
  return [name, ...values.map((each) => each.toFixed(each < 10 ? 2 : 1))]
}
