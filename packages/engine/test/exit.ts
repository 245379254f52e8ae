import { until } from '../../../test/helpers/until.ts'

/** Polls until a process has exited. It is not a child of this process, so no event reports that. */
export function waitForExit(pid: number): Promise<void> {
  return until(() => !isRunning(pid), { description: `the exit of process ${pid}` })
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
    return false
  }
}
