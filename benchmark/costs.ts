/** Where the time goes: what the system counts for each message. A short run is subtracted from a long one, so the start does not count. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Contestants, canRun, cFlow, flows, waiters } from './contestants.ts'
import { BUILD, cProgram, medianLists, type Program, type Running, start, table } from './measure.ts'

/** Runs a program for a number of messages, and resolves to it when only its last line is unread. */
type Job = (program: Program, count: number) => Promise<Running>

const ANY_PORT = 'tcp://127.0.0.1:*'
const COLUMNS = ['user µs', 'system µs', 'page faults', 'context switches']

/** CPU time, page faults, context switches and system calls. */
export async function costs(runs: number): Promise<string> {
  const tables = [
    await usages('sending 1 MiB', runs, flows(), { job: flow('push'), count: 1500 }),
    await usages('receiving 1 MiB', runs, flows(), { job: flow('pull'), count: 1500 }),
    await usages('a round trip', runs, waiters('requests'), { job: roundTrips, count: 10_000 }),
  ]
  if (canRun('strace', ['-V'])) tables.push(await systemCalls())
  return tables.join('\n\n')
}

function flow(measured: 'push' | 'pull'): Job {
  return async (program, count) => {
    const pull = start(measured === 'pull' ? program : cFlow(), 'pull', count, 2 ** 20, 1, ANY_PORT)
    const push = start(measured === 'push' ? program : cFlow(), 'push', count, 2 ** 20, 1, await pull.line())
    await pull.line()
    push.finish()
    return measured === 'pull' ? pull : push
  }
}

async function roundTrips(program: Program, count: number): Promise<Running> {
  const echo = start(cProgram('requests'), 'echo', ANY_PORT)
  const running = start(program, 'request', count, 32, await echo.line())
  await running.line()
  echo.finish()
  return running
}

async function usages(
  title: string,
  runs: number,
  all: Contestants,
  work: { job: Job; count: number },
): Promise<string> {
  const usage = (program: Program) => async (count: number) => {
    const running = await work.job(under(cProgram('usage'), program), count)
    return (await running.line()).split(' ').map(Number)
  }
  const measurements = Object.entries(all).map(
    ([name, program]) => [name, () => perMessage(usage(program), work.count)] as const,
  )
  const results = await medianLists(runs, Object.fromEntries(measurements))
  return table([title, ...COLUMNS], Object.entries(results).map(row))
}

async function systemCalls(): Promise<string> {
  const file = join(BUILD, 'system-calls.txt')
  const strace = { command: 'strace', args: ['-f', '-c', '-U', 'calls', '-o', file] }
  const rows: string[][] = []
  for (const [name, program] of Object.entries(waiters('requests'))) {
    const calls = async (count: number) => {
      await (await roundTrips(under(strace, program), count)).ended
      return [Number(/(\d+) total/.exec(readFileSync(file, 'utf8'))?.[1])]
    }
    rows.push(row([name, await perMessage(calls, 1000)]))
  }
  return table(['a round trip', 'system calls'], rows)
}

function under(wrapper: Program, program: Program): Program {
  return { ...program, command: wrapper.command, args: [...wrapper.args, program.command, ...program.args] }
}

async function perMessage(measure: (count: number) => Promise<number[]>, count: number): Promise<number[]> {
  const [short, long] = [await measure(2), await measure(count + 2)]
  return long.map((value, index) => (value - (short[index] ?? 0)) / count)
}

function row([name, values]: [string, number[]]): string[] {
  return [name, ...values.map((each) => each.toFixed(1))]
}
