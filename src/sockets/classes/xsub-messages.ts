import { refuseGarbledTopic } from '../../guards/sockets.ts'
import { LINGER } from '../../raw/generated/constants.ts'
import { readInteger, writeInteger } from '../../raw/io/socket-option-access.ts'
import type { Socket } from '../base/socket.ts'
import { internals } from '../base/socket.ts'
import type { MessageLike } from '../io/sender.ts'

/**
 * Looks at each message that an XSUB socket sends. Subscriptions are checked, because libzmq repeats them for each new peer.
 *
 * libzmq closes XSUB sockets at once (`linger` is 0), because their subscriptions need not be delivered any more. Messages for
 * the publisher need it: with the first one the socket gets the linger that all other sockets have, unless the program has
 * chosen one.
 */
export function inspectMessages(socket: Socket, chosenLinger: number | undefined): void {
  const { core, sender } = internals(socket)
  const { pointer } = core
  const linger = socket.context.blocky ? -1 : 0
  let hasLinger = chosenLinger !== undefined || core.isHandleShared
  sender.onMessage = (message) => {
    const size = topicSize(Array.isArray(message) ? message[0] : message)
    if (size !== null) refuseGarbledTopic(size)
    if (size !== null || hasLinger) return
    hasLinger = true
    // The program can have set it by the socket's handle
    if (readInteger(pointer, LINGER) === 0) writeInteger(pointer, LINGER, linger)
  }
}

/** The size of the topic, if a first frame begins or ends a subscription: with a byte 1 or 0. */
function topicSize(frame: MessageLike | undefined): number | null {
  if (typeof frame === 'string')
    return frame[0] === '\0' || frame[0] === '\x01' ? Buffer.byteLength(frame) - 1 : null
  if (typeof frame !== 'object' || frame === null) return null
  const bytes = ArrayBuffer.isView(frame)
    ? new Uint8Array(frame.buffer, frame.byteOffset, frame.byteLength)
    : new Uint8Array(frame)
  return bytes[0] === 0 || bytes[0] === 1 ? bytes.length - 1 : null
}
