import { spawn } from 'node:child_process'
import { availableParallelism } from 'node:os'

/** Keeps all cores awake with busy loops at idle priority. Returns a function that stops the loops. */
export function keepAwake(): () => void {
  const loops = Array.from({ length: availableParallelism() }, () =>
    // If chrt is missing, the cores are left to sleep
    spawn('chrt', ['--idle', '0', process.execPath, '-e', 'for (;;);'], { stdio: 'ignore' }).on(
      'error',
      () => {},
    ),
  )
  return () => {
    for (const each of loops) each.kill('SIGKILL')
  }
}
