import fs from 'node:fs'
import { platform } from '../common/platform.ts'
import { sleep } from '../common/timers.ts'

/** Renaming a file over another one. Windows refuses that while any program reads either of them, so there it is tried again. */

/** Milliseconds before each further attempt. */
const PAUSES = platform.isWindows ? [1, 2, 5, 10, 20, 50, 100, 200, 300, 500, 800] : []

/** Renames a file. On Windows, blocks for up to two seconds while it is in use. */
export function replaceFileSync(from: string, to: string): void {
  for (let attempt = 0; ; attempt++) {
    try {
      fs.renameSync(from, to)
      return
    } catch (error) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseAfter(error, attempt))
    }
  }
}

/** {@link replaceFileSync} without blocking. */
export async function replaceFile(from: string, to: string): Promise<void> {
  for (let attempt = 0; ; attempt++) {
    try {
      return await fs.promises.rename(from, to)
    } catch (error) {
      const pause = pauseAfter(error, attempt)
      await sleep(pause)
    }
  }
}

/** Throws the error if no further attempt follows. */
function pauseAfter(error: unknown, attempt: number): number {
  const { code } = error as NodeJS.ErrnoException
  const pause = PAUSES[attempt]
  if (pause === undefined || (code !== 'EPERM' && code !== 'EBUSY')) throw error
  return pause
}
