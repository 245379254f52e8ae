/** The sizes at which frames are sent in parts, and the limits of messages. */

import { TooLarge } from '../common/errors.ts'

/**
 * Frames with more bytes are sent in parts, before their message, and as the peer confirms them. That limits memory: otherwise receiver and sender
 * would each hold a large attachment twice.
 */
export const LARGE: number = 2 ** 20
/** No frame has more bytes, but those of ZeroJSON 1.0: a character can have three, and encryption takes some. */
export const LARGEST_FRAME: number = 3 * LARGE + 1024

/** @throws {@link TooLarge} for an attachment of more bytes than `largest`; -1 is no limit. */
export function checkSize({ length }: { length: number }, largest: number): void {
  if (largest >= 0 && length > largest)
    throw new TooLarge(`An attachment has ${length} bytes, and ${largest} are allowed`)
}

/** The default for how many bytes of JSON the values of a call may have: to read more would hold up all others. */
export const MOST_VALUES = 64 * 2 ** 20

/** @throws {@link TooLarge} for values whose JSON has more bytes than `most`; -1 is no limit. */
export function checkValues({ length }: { length: number }, most: number): void {
  if (most >= 0 && length > most)
    throw new TooLarge(
      `The values have ${length} bytes of JSON, and ${most} are allowed: send much data as a Buffer or a typed array, as a stream, or raise maxMessageSize of the daemon`,
    )
}
