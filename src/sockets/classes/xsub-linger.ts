import { LINGER } from '../../raw/generated/constants.ts'
import { readInteger, writeInteger } from '../../raw/io/socket-option-access.ts'
import type { Socket } from '../base/socket.ts'
import { internals } from '../base/socket.ts'
import type { MessageLike } from '../io/sender.ts'

/**
 * libzmq closes XSUB sockets at once (`linger` is 0), because their subscriptions need not be delivered any more. Messages for
 * the publisher need it: with the first one the socket gets the linger that all other sockets have, unless the program has
 * chosen one.
 */
export function lingerWithData(socket: Socket): void {
  const { core, sender } = internals(socket)
  if (core.isHandleShared) return
  const { pointer } = core
  const linger = socket.context.blocky ? -1 : 0
  sender.onMessage = (message) => {
    if (isSubscription(Array.isArray(message) ? message[0] : message)) return
    sender.onMessage = null
    // The program can have set it by the socket's handle
    if (readInteger(pointer, LINGER) === 0) writeInteger(pointer, LINGER, linger)
  }
}

/** Whether a first frame begins or ends a subscription: with a byte 1 or 0. */
function isSubscription(frame: MessageLike | undefined): boolean {
  if (typeof frame === 'string') return frame[0] === '\0' || frame[0] === '\x01'
  if (typeof frame !== 'object' || frame === null) return false
  const bytes = ArrayBuffer.isView(frame)
    ? new Uint8Array(frame.buffer, frame.byteOffset, frame.byteLength)
    : new Uint8Array(frame)
  return bytes[0] === 0 || bytes[0] === 1
}
