import { spawnSync } from 'node:child_process'

/** Whether {@link filterRunning} works here. */
export const hasPs: boolean = spawnSync('ps', ['-o', 'pid=,stat=', '-p', String(process.pid)]).status === 0

/** Returns the pids that are still running. Zombies are listed by ps too, and are ignored. */
export function filterRunning(pids: readonly number[]): number[] {
  const { stdout } = spawnSync('ps', ['-o', 'pid=,stat=', '-p', pids.join()], { encoding: 'utf8' })
  const found = stdout.split('\n').map((line) => line.trim().split(/\s+/))
  return pids.filter((pid) =>
    found.some(([number, state = 'Z']) => Number(number) === pid && !/^Z/.test(state)),
  )
}
