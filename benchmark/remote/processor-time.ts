import { readFileSync } from 'node:fs'

/** The microseconds of CPU time of a process that runs, in ticks of 10 ms. */
export function processorTime(pid: string): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ')
  return (Number(fields[11]) + Number(fields[12])) * 10_000
}
