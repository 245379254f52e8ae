// Terminates the garbage-collected contexts of the main thread, and accounts for their messages at exit.
//
// Such a context has lost its authenticator, so a server that connects could give its messages to any peer. If the
// program has such a server, exit therefore does not wait for these contexts.

import type { Pointer } from '../types.ts'
import { startTerminating, startTerminatingAtOnce } from './context-end.ts'
import { areLossesCounted, hasConnectingServer, printDiscarded, waitForCollected } from './exit-wait.ts'

/** A context that a native thread is terminating. */
interface CollectedContext {
  /** Waits up to `milliseconds`. It must not be called again once it has returned true. */
  readonly hasEnded: (milliseconds: number) => boolean
  /** The longest linger that the program has chosen; Infinity for -1. */
  readonly linger: number
}

/** The time in milliseconds in which a context without messages ends. It is below libzmq's reconnect interval. */
const CLOSING_TIME_MS = 50

const contexts: CollectedContext[] = []

/**
 * Terminates a context whose sockets are closed on a native thread. Returns false if no thread can start.
 *
 * @param linger - The longest linger that the program has chosen for the context's sockets.
 */
export function terminateCollected(context: Pointer, linger: number): boolean {
  // Checking two for each new one keeps the list short, at a constant cost
  for (const each of contexts.splice(0, 2)) if (!each.hasEnded(0)) contexts.push(each)
  // Exit waits for all watched servers, so the watches of this context have to end
  const hasEnded = hasConnectingServer() ? startTerminatingAtOnce(context) : startTerminating(context)
  if (hasEnded) contexts.push({ hasEnded, linger: linger < 0 ? Number.POSITIVE_INFINITY : linger })
  return hasEnded !== null
}

/** Waits at exit for the contexts that still have messages. */
export function waitForCollectedContexts(): void {
  // The longest linger comes first, so when one wait has given up, the remaining limits have passed, too
  const longestFirst = contexts.splice(0).sort((one, other) => other.linger - one.linger)
  if (!hasConnectingServer()) longestFirst.every(({ hasEnded, linger }) => waitForCollected(hasEnded, linger))
  else if (longestFirst.some(({ hasEnded }) => !hasEnded(CLOSING_TIME_MS)) && !areLossesCounted())
    printDiscarded()
}
