import { setImmediate } from '../../common/timers.ts'

let iteration = 0
let isScheduled = false

function advance(): void {
  iteration++
  isScheduled = false
}

/**
 * Returns a number that identifies the current event loop iteration. The first call in an iteration schedules
 * an immediate, so do not call it for every message.
 */
export function currentIteration(): number {
  if (!isScheduled) setImmediate(advance)
  isScheduled = true
  return iteration
}
