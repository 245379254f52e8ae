import { Busy, type RemoteError, type Timeout } from '../common/errors.ts'
import { timedOutEarly } from '../interface/call-context.ts'
import type { Delay } from '../protocol/messages.ts'

/** Made once: an overloaded daemon refuses most calls, and a stack for each would take much of its time. */
let errors: { late: Timeout; overloaded: Busy } | undefined

/**
 * Why a call that has waited is not made; undefined if it is made.
 *
 * Skipping only expired calls is not enough: in a queue that keeps growing, each call would begin just before its deadline, and end after it. So a call
 * is refused when half of its time is over, but only if more work waits than could be done in its whole time. The daemon is then never idle because
 * of a refusal.
 *
 * @param ttl - The milliseconds that the caller waits.
 */
export function refusalAfter(delay: Delay, ttl: unknown): RemoteError | undefined {
  const { waited, backlog } = delay
  if (typeof ttl !== 'number' || waited < ttl / 2 || (waited < ttl && backlog <= ttl)) return undefined
  delay.isSkipped = true
  errors ??= {
    late: timedOutEarly(),
    overloaded: new Busy('The service is overloaded: more calls wait than it can make in time'),
  }
  return waited < ttl ? errors.overloaded : errors.late
}
