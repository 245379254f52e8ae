// libzmq sends the last event of a closed socket only after its linger, which has no limit by default. A reader that
// kept the process alive until then would keep exit from beginning, and only exit limits and reports that wait.

import { clearTimeout, setTimeout } from '../../common/timers.ts'
import type { Core } from '../io/core.ts'
import { onEmptyLoop } from '../io/empty-loop.ts'

/** How long the last events keep the process alive. Without queued messages, they take a few milliseconds. */
const LAST_EVENTS_MS = 1000

/**
 * Lets the process exit while the observer of a closed socket still waits. Returns a function that undoes that.
 *
 * @param core - The observer's own core.
 * @param finish - Called if the process has nothing else left to do.
 */
export function limitLastEvents(core: Core, finish: () => void): () => void {
  const timer = setTimeout(() => {
    core.keepsAlive = false
  }, LAST_EVENTS_MS).unref()
  const removeListener = onEmptyLoop(finish)

  return () => {
    clearTimeout(timer)
    removeListener()
  }
}
