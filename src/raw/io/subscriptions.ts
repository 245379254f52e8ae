import { SNDHWM, SUB, XSUB } from '../generated/constants.ts'
import type { Pointer } from '../types.ts'
import { writeInteger } from './socket-option-access.ts'

/**
 * Removes the send high-water mark of a new subscriber. libzmq silently drops subscriptions at that mark, so
 * with the default a program or a proxy could make only a thousand subscriptions in a row.
 */
export function removeSubscriptionLimit(socket: Pointer, type: number): void {
  if (type === SUB || type === XSUB) writeInteger(socket, SNDHWM, 0)
}
