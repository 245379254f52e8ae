// Lets an authenticator outlive the closed servers of its context. Such a server keeps connecting while its
// messages linger, and without an authenticator, libzmq may accept any peer.

import { addon } from '../library/addon.ts'
import type { Pointer } from '../types.ts'

/** Waits up to `milliseconds`, and returns whether the wait is over. */
export type Wait = (milliseconds: number) => boolean

/** The functions that send `finish` to this thread's authenticators, by ZeroMQ context. */
export const agentFinishers: Map<Pointer, () => void> = new Map()

/**
 * Prepares the authenticator of a context, if it has one, for the context's end. The wait is over when the closed
 * servers no longer need the authenticator.
 */
export function finishAuthentication(context: Pointer): Wait {
  const finish = agentFinishers.get(context)
  const hasEnded: Wait = (milliseconds) => !finish || addon()?.awaitServers(context, milliseconds) !== false
  if (!hasEnded(0)) finish?.()
  return hasEnded
}

/** Prepares all authenticators of this thread for exit. */
export function finishAllAuthentication(): Wait[] {
  return [...agentFinishers.keys()].map(finishAuthentication)
}
