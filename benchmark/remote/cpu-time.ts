import { readFileSync } from 'node:fs'

/** Returns the CPU time of a running process in microseconds, with a resolution of 10 ms. */
export function readCpuTime(pid: string): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ')
  return (Number(fields[11]) + Number(fields[12])) * 10_000
}
