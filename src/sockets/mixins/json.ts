// Parses received messages whose last frame is JSON.

import { CzmqError } from '../../common/errors.ts'
import { REP } from '../../raw/generated/constants.ts'
import { type Internals, internals, type Socket } from '../base/socket.ts'
import type { ReceivedMessage } from '../io/inbox.ts'

/** A message of {@link Readable.json}. */
export interface JsonMessage<T> {
  /** The parsed last frame. */
  value: T
  /** All other frames, in order: a routing id, those of `sendJson`, and `metadataFrames`. */
  frames: Buffer[]
}

export function parseJson<T>(socket: Socket, frames: ReceivedMessage): JsonMessage<T> {
  const { metadataFrames, leadingFrames } = internals(socket).receiver
  const index = frames.length - 1 - metadataFrames.length + leadingFrames
  try {
    const value = JSON.parse(String(frames[index])) as T
    frames.splice(index, 1)
    return { value, frames }
  } catch (cause) {
    if (!socket.closed && socket.type === REP) replyAtNextReceive(internals(socket))
    throw new CzmqError('ERR_CZMQ_JSON', 'The last frame of the message is not JSON', { frames, cause })
  }
}

/** Sends an empty reply if the program's next call is a receive, which would otherwise wait indefinitely. */
function replyAtNextReceive({ receiver, sender }: Internals): void {
  const cancel = (): void => {
    receiver.onCall = null
    sender.onSent = null
  }
  sender.onSent = cancel
  receiver.onCall = () => {
    cancel()
    if (!sender.waiting) sender.trySend('')
  }
}
