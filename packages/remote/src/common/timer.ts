import { MAX_TIMER_MS } from '../../../shared/src/duration.ts'

/** Whether a time means no limit: Infinity, or any number above the safe integers. */
export function isUnlimited(time: number): boolean {
  return time > Number.MAX_SAFE_INTEGER
}

/**
 * Like `setTimeout`, but for any delay. A long delay is split into equal steps, and an unlimited one never
 * fires.
 */
export function setLongTimeout(time: number, action: () => void): NodeJS.Timeout {
  const steps = time > MAX_TIMER_MS ? Math.ceil(time / MAX_TIMER_MS) : 1
  let remainingSteps = steps
  const timer: NodeJS.Timeout = setTimeout(
    () => {
      remainingSteps--
      if (remainingSteps > 0) timer.refresh()
      else action()
    },
    isUnlimited(time) ? MAX_TIMER_MS : Math.max(time, 0) / steps,
  )
  return timer
}
