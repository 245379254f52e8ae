import { addon } from '../library/addon.ts'
import type { Pointer } from '../types.ts'

/**
 * Records which thread owns each socket, because an address does not reveal that. The addon keeps the record
 * for the whole process; without the addon there is no record.
 */

/** Marks the socket as owned by this thread, until {@link disown} is called or the thread ends. */
export function own(socket: Pointer): void {
  addon()?.own(socket)
}

export function disown(socket: Pointer): void {
  addon()?.disown(socket)
}

/** Whether another thread owns the socket. */
export function isOwnedByOtherThread(socket: Pointer): boolean {
  return addon()?.isElsewhere(socket) === true
}
