import { availableParallelism } from 'node:os'
import { start } from './programs.ts'

/**
 * Runs `work` while one busy loop per core is running. With the scheduling policy `idle`, the loops yield to
 * other processes, and only keep the cores from sleeping.
 */
export async function withBusyLoops<Result>(
  policy: 'idle' | 'other',
  work: () => Promise<Result>,
): Promise<Result> {
  const loop = { command: 'chrt', args: [`--${policy}`, '0', 'sh', '-c', 'echo; while :; do :; done'] }
  const loops = Array.from({ length: availableParallelism() }, () => start(loop))
  try {
    await Promise.all(loops.map((each) => each.line()))
    return await work()
  } finally {
    await Promise.all(loops.map((each) => each.stop()))
  }
}
