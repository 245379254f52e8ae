import { SNDHWM, SUB, XSUB } from '../generated/constants.ts'
import type { Pointer } from '../types.ts'
import { writeInteger } from './socket-option-access.ts'

/**
 * Removes the send high-water mark of a new SUB or XSUB socket. Subscriptions are sent as messages, and
 * libzmq silently drops those that exceed the mark. With the default mark, a program or a proxy could make
 * only a thousand subscriptions in a row.
 */
export function removeSubscriptionLimit(socket: Pointer, type: number): void {
  if (type === SUB || type === XSUB) writeInteger(socket, SNDHWM, 0)
}
