import { setTimeout as sleep } from 'node:timers/promises'
import { MAX_TIMER_MS } from '../../packages/shared/src/duration.ts'
import { interruption } from './ending.ts'

/**
 * How far the limiter may fall behind its schedule and still catch up. It applies only if messages are less
 * than 1 ms apart, which is below the resolution of timers.
 */
const MAX_CATCH_UP_MS = 2

/**
 * Returns a function to await before each message, which enforces `rate` messages per second. Returns null if
 * there is no rate.
 */
export function createRateLimiter(rate: number | undefined): (() => Promise<void>) | null {
  if (rate === undefined) return null
  const interval = 1000 / rate
  const slack = interval < 1 ? MAX_CATCH_UP_MS : 0
  let due = performance.now()
  return async () => {
    // A timer can wait at least 1 ms and at most 24.8 days
    for (let early = due - performance.now(); early >= 1; early = due - performance.now())
      await sleep(Math.min(Math.ceil(early), MAX_TIMER_MS), undefined, { signal: interruption })
    // If the schedule has fallen behind, move it forward, so that idle time does not allow a burst later
    due = Math.max(due, performance.now() - slack) + interval
  }
}
