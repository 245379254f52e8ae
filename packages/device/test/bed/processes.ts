import { readdirSync, readFileSync } from 'node:fs'

/** Returns the command lines and environments of all descendants of this process. */
export function describeChildProcesses(): string {
  const parents = new Map(
    readdirSync('/proc')
      .filter((pid) => /^\d+$/.test(pid))
      .map((pid) => [pid, /^PPid:\s+(\d+)$/m.exec(readIfExists(`/proc/${pid}/status`))?.[1]]),
  )
  const isOurs = (pid: string | undefined): boolean =>
    pid !== undefined && (pid === String(process.pid) || isOurs(parents.get(pid)))
  return [...parents]
    .filter(([, parent]) => isOurs(parent))
    .flatMap(([pid]) => ['cmdline', 'environ'].map((name) => readIfExists(`/proc/${pid}/${name}`)))
    .join('\n')
}

function readIfExists(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return ''
  }
}
