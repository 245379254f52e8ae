// Parses received messages whose last frame is JSON.

import { isUtf8 } from 'node:buffer'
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
    const value = JSON.parse(decodeText(frames[index] as Buffer)) as T
    frames.splice(index, 1)
    return { value, frames }
  } catch (cause) {
    if (!socket.closed && socket.type === REP) replyAtNextReceive(internals(socket))
    const message =
      "The last frame of the message is not JSON in UTF-8. Fix the sender, or decode the error's frames yourself"
    throw new CzmqError('ERR_CZMQ_JSON', message, { frames, cause })
  }
}

function decodeText(frame: Buffer): string {
  const text = String(frame)
  // Decoding has replaced invalid bytes with this character
  if (text.includes('\uFFFD') && !isUtf8(frame)) throw new SyntaxError('The text is not valid UTF-8')
  return text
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
