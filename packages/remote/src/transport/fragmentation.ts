/** The sizes at which frames are sent in parts, and the limits of messages. */

import { TooLarge } from '../common/errors.ts'

/**
 * Larger frames are sent in parts, before their message, as the peer confirms them. That limits memory,
 * because receiver and sender would otherwise each hold a large attachment twice.
 */
export const LARGE_FRAME_BYTES: number = 2 ** 20
/**
 * The maximum size of a frame, except in ZeroJSON 1.0. A character can take three bytes, and encryption adds
 * some more.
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
