import { readdirSync, readFileSync } from 'node:fs'

/** Returns the command lines and environments of all descendants of this process. */
export function describeChildProcesses(): string {
  return listDescendants()
    .flatMap((pid) => ['cmdline', 'environ'].map((name) => readIfExists(`/proc/${pid}/${name}`)))
    .join('\n')
}

/**
 * Returns the handles and requests that keep this process alive, and a line for each of its descendants: the
 * pid, state, kernel wait channel and command.
 */
export function describePendingWork(): string {
  const lines = listDescendants().map((pid) => {
    const [status = '', wchan, command = ''] = ['status', 'wchan', 'cmdline'].map((name) =>
      readIfExists(`/proc/${pid}/${name}`),
    )
    const state = /^State:\s+(\S)/m.exec(status)?.[1]
    return `${pid} ${state} ${wchan} ${command.replace(/[\0\s]+/g, ' ').slice(0, 120)}`
  })
  return [`Active resources: ${process.getActiveResourcesInfo().join(', ')}`, ...lines].join('\n')
}

/** Returns the pids of all descendants of this process. */
function listDescendants(): string[] {
  const parents = new Map(
    readdirSync('/proc')
      .filter((pid) => /^\d+$/.test(pid))
      .map((pid) => [pid, /^PPid:\s+(\d+)$/m.exec(readIfExists(`/proc/${pid}/status`))?.[1]]),
  )
  const isOurs = (pid: string | undefined): boolean =>
    pid !== undefined && (pid === String(process.pid) || isOurs(parents.get(pid)))
  return [...parents].filter(([, parent]) => isOurs(parent)).map(([pid]) => pid)
}

function readIfExists(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return ''
  }
}
