/** The sizes at which frames are sent in parts, and the limits of messages. */

import { TooLarge } from '../common/errors.ts'

/**
 * The size above which a frame is sent in parts. The parts precede the rest of the message, and are paced by
 * the peer's confirmations. That limits memory, because receiver and sender would otherwise each hold a large
 * attachment twice.
 */
export const LARGE_FRAME_BYTES: number = 2 ** 20
/**
 * The maximum size of a frame, except in ZeroJSON 1.0. A string is split only above {@link LARGE_FRAME_BYTES}
 * characters, each of which can take three bytes. Encryption adds some more.
 */
export const MAX_FRAME_BYTES: number = 3 * LARGE_FRAME_BYTES + 1024

/** @throws {@link TooLarge} if the attachment exceeds the limit in bytes; -1 means no limit. */
export function checkAttachmentSize({ length }: { length: number }, maxBytes: number): void {
  if (maxBytes >= 0 && length > maxBytes)
    throw new TooLarge(`An attachment has ${length} bytes, but at most ${maxBytes} are allowed`)
}

/** The default limit for the JSON of a call's values. Parsing more would delay all other calls. */
export const DEFAULT_MAX_JSON_BYTES = 64 * 2 ** 20

/** @throws {@link TooLarge} if the JSON of the values exceeds the limit in bytes; -1 means no limit. */
export function checkJsonSize({ length }: { length: number }, maxBytes: number): void {
  if (maxBytes >= 0 && length > maxBytes)
    throw new TooLarge(
      `The values have ${length} bytes of JSON, but at most ${maxBytes} are allowed. Send large data as a Buffer, a typed array or a stream, or raise the daemon's maxMessageSize`,
    )
}
