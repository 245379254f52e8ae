// Terminates the garbage-collected contexts of the main thread, and accounts for their messages at exit.

import { monotonicTime } from '../../common/timers.ts'
import type { Pointer } from '../types.ts'
import { startTerminating, startTerminatingAtOnce } from './context-end.ts'
import { hasConnectingServer, reportDiscarded, waitForCollected } from './exit-wait.ts'

/** A context that a native thread is terminating. */
interface CollectedContext {
  /** Waits up to `milliseconds`. It must not be called again once it has returned true. */
  readonly hasEnded: (milliseconds: number) => boolean
  /** The longest linger that the program has chosen; null if exit must not wait for the messages. */
  readonly linger: number | null
  readonly collectedAt: number
}

/** The time in milliseconds that a context without messages gets to end. The addon can delay a close by 400. */
const CLOSING_TIME_MS = 500

const contexts: CollectedContext[] = []

/**
 * Terminates a context whose sockets are closed on a native thread. Returns false if no thread can start.
 *
 * @param linger - The longest linger that the program has chosen for the context's sockets.
 */
export function terminateCollected(context: Pointer, linger: number): boolean {
  // Checking two for each new one keeps the list short, at a constant cost
  for (const each of contexts.splice(0, 2)) if (!each.hasEnded(0)) contexts.push(each)
  // The context's authenticator has ended, so a server that connects could give its messages to any peer. Exit
  // must not wait for that. It waits for all watched servers, so the context's watches have to end, too
  const mayWait = !hasConnectingServer()
  const hasEnded = mayWait ? startTerminating(context) : startTerminatingAtOnce(context)
  if (!hasEnded) return false
  const chosen = linger < 0 ? Number.POSITIVE_INFINITY : linger
  contexts.push({ hasEnded, linger: mayWait ? chosen : null, collectedAt: monotonicTime() })
  return true
}

/** Waits at exit for the contexts that still have messages, or reports once that these are discarded. */
export function waitForCollectedContexts(): void {
  // The longest linger comes first, so when one wait has given up, the remaining limits have passed, too
  const longestFirst = contexts.splice(0).sort((one, other) => (other.linger ?? -1) - (one.linger ?? -1))
  for (const each of longestFirst) if (!waitFor(each)) return
}

function waitFor({ hasEnded, linger, collectedAt }: CollectedContext): boolean {
  if (linger !== null) return waitForCollected(hasEnded, linger)
  if (hasEnded(Math.ceil(Math.max(collectedAt + CLOSING_TIME_MS - monotonicTime(), 0)))) return true
  reportDiscarded()
  return false
}
