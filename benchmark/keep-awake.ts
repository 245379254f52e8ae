import { spawn } from 'node:child_process'
import { availableParallelism } from 'node:os'

/** Keeps the processors awake, with work that gives way to all other. Returns how to end that. */
export function keepAwake(): () => void {
  const loops = Array.from({ length: availableParallelism() }, () =>
    // Without chrt they sleep
    spawn('chrt', ['--idle', '0', process.execPath, '-e', 'for (;;);'], { stdio: 'ignore' }).on(
      'error',
      () => {},
    ),
  )
  return () => {
    for (const each of loops) each.kill('SIGKILL')
  }
}
