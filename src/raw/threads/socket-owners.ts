import { addon } from '../library/addon.ts'
import type { Pointer } from '../types.ts'

/**
 * Which thread has which socket. The addon knows it for the whole process, because an address says nothing of its thread.
 * Without the addon nobody does.
 */

/** The socket is this thread's, until {@link disown} or the end of the thread. */
export function own(socket: Pointer): void {
  addon()?.own(socket)
}

export function disown(socket: Pointer): void {
  addon()?.disown(socket)
}

/** Whether another thread has the socket. */
export function isElsewhere(socket: Pointer): boolean {
  return addon()?.isElsewhere(socket) === true
}
