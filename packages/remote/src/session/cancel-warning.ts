import { warnOnce } from '../../../shared/src/warn-once.ts'
import { currentOrNone } from '../interface/call-context.ts'
import { quoteReason } from '../protocol/delivery-warning.ts'
import type { CallOptions, Route } from './route.ts'

/**
 * Emits a `CancelWarning`, once per process, if a cancelled or timed-out method makes a remote call.
 * That call, often a cleanup or notification, fails at once. Without the warning, the failure would go
 * unnoticed, because the method's caller has stopped waiting.
 */
export function warnIfCancelled(route: Route, method: string, { detached, signal }: CallOptions): void {
  const outer = currentOrNone()
  if (!outer?.limitsNestedCalls || (!outer.abortReason && outer.remaining > 0)) return
  if (detached || signal?.aborted || route.expectsCancellation?.(outer)) return
  const subject = method === '' ? 'A remote call' : `The remote call ${quoteReason(method)}`
  warnOnce(
    `${subject} was not made, because the method or generator that began it was cancelled or has timed out. For cleanup and notifications, use call(proxy, { detached: true })`,
    {
      type: 'CancelWarning',
      code: 'CZMQ_REMOTE_CANCELLED_CALL',
      detail:
        'This is harmless if the call should be cancelled, as in a generator whose reader has left. In that case, give it { signal: current().signal }. Further cases are not reported.',
    },
  )
}
