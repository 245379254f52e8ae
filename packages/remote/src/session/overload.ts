import { Busy, type RemoteError, type Timeout } from '../common/errors.ts'
import { createEarlyTimeout } from '../interface/call-lifecycle.ts'
import type { QueueDelay } from '../protocol/messages.ts'

/**
 * The errors for refused calls. They are created only once, because an overloaded daemon refuses most calls,
 * and capturing a stack for each would take much of its time.
 */
let refusalErrors: { late: Timeout; overloaded: Busy } | undefined

/**
 * Returns the error with which to refuse a call that has waited in the queue, or undefined if the call should
 * run.
 *
 * A call whose timeout has passed is always refused. That alone is not enough: in a growing queue, each call
 * would start just before its deadline, and finish after it. So a call is also refused if half of its timeout
 * has passed and the queued work would take longer than the whole timeout. The second condition ensures that
 * the daemon never refuses a call and then has nothing to do.
 *
 * @param ttl - The caller's timeout in milliseconds.
 */
export function refuseIfLate(delay: QueueDelay, ttl: unknown): RemoteError | undefined {
  const { waited, backlog } = delay
  if (typeof ttl !== 'number') return undefined
  delay.timeout = ttl
  if (waited < ttl / 2 || (waited < ttl && backlog <= ttl)) return undefined
  delay.isSkipped = true
  refusalErrors ??= {
    late: createEarlyTimeout(),
    overloaded: new Busy('The service is overloaded: more calls are waiting than it can execute in time'),
  }
  return waited < ttl ? refusalErrors.overloaded : refusalErrors.late
}
