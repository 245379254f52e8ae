// Reads the resource usage of running processes, on Linux.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'

const MICROSECONDS_PER_TICK = 10_000

const sum = (values: string[]): number => values.reduce((total, each) => total + Number(each), 0)

/** Returns the fields of /proc/PID/stat after the command's name. */
function readStat(pid: number): string[] {
  return readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ')
}

/**
 * Returns the CPU time in microseconds, with all threads and exited children. The resolution is 10 ms.
 * Returns NaN on systems other than Linux, and for an empty list.
 */
export function readCpuTime(pids: readonly number[]): number {
  if (process.platform !== 'linux' || pids.length === 0) return Number.NaN
  return sum(pids.flatMap((pid) => readStat(pid).slice(11, 15))) * MICROSECONDS_PER_TICK
}

/** Returns the number of minor page faults. */
export function readPageFaults(pids: readonly number[]): number {
  return sum(pids.flatMap((pid) => readStat(pid).slice(7, 8)))
}

/** Returns the number of context switches of the threads that still exist. */
export function readContextSwitches(pids: readonly number[]): number {
  const files = pids.flatMap((pid) =>
    readdirSync(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}/schedstat`),
  )
  return sum(files.flatMap((file) => readFileSync(file, 'utf8').split(' ').slice(2)))
}

/** Counts the system calls during `work` with strace, which slows the processes down. */
export async function countSystemCalls(pids: readonly number[], work: () => unknown): Promise<number> {
  const strace = spawn('strace', ['-c', '-f', '-U', 'calls', '-p', pids.join()])
  await once(strace, 'spawn')
  let attached = 0
  for await (const line of createInterface({ input: strace.stderr })) {
    if (line.endsWith(' total')) {
      await once(strace, 'close')
      return Number.parseInt(line, 10)
    }
    if (!line.includes(' attached') || ++attached !== pids.length) continue
    await work()
    strace.kill('SIGINT')
  }
  throw new Error('strace could not attach to the processes')
}
