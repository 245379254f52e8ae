/** The sizes at which frames are sent in parts, and the limits of messages. */

import { TooLarge } from '../common/errors.ts'

/**
 * Larger frames are sent in parts, before their message, as the peer confirms them. That limits memory,
 * because receiver and sender would otherwise each hold a large attachment twice.
 */
export const LARGE: number = 2 ** 20
/**
 * The maximum size of a frame, except in ZeroJSON 1.0. A character can take three bytes, and encryption adds
 * some more.
 */
export const LARGEST_FRAME: number = 3 * LARGE + 1024

/** @throws {@link TooLarge} if the attachment exceeds the limit in bytes; -1 means no limit. */
export function checkSize({ length }: { length: number }, largest: number): void {
  if (largest >= 0 && length > largest)
    throw new TooLarge(`An attachment has ${length} bytes, and ${largest} are allowed`)
}

/** The default limit for the JSON of a call's values. Parsing more would delay all other calls. */
export const MOST_VALUES = 64 * 2 ** 20

/** @throws {@link TooLarge} if the JSON of the values exceeds the limit in bytes; -1 means no limit. */
export function checkValues({ length }: { length: number }, most: number): void {
  if (most >= 0 && length > most)
    throw new TooLarge(
      `The values have ${length} bytes of JSON, and ${most} are allowed: send much data as a Buffer or a typed array, as a stream, or raise maxMessageSize of the daemon`,
    )
}
