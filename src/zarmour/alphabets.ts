/** The encoding modes, numbered as in C. */

/** Standard base 64 (RFC 4648). */
export const MODE_BASE64_STD = 0
/** Base 64 for URLs and file names. */
export const MODE_BASE64_URL = 1
/** Standard base 32. */
export const MODE_BASE32_STD = 2
/** Base 32 with the extended hexadecimal alphabet, which preserves sort order. */
export const MODE_BASE32_HEX = 3
/** Hexadecimal digits. */
export const MODE_BASE16 = 4
/** Z85 (ZeroMQ RFC 32), which has no padding or line breaks. */
export const MODE_Z85 = 5

/** The properties of an encoding whose base is a power of two. */
interface Alphabet {
  /** Matches a string of valid digits. */
  readonly digits: RegExp
  /** The number of bits per digit. */
  readonly bits: number
  /** The number of digits in a full group. A shorter final group is padded. */
  readonly group: number
  /** The valid lengths of an unpadded final group. */
  readonly remainders: readonly number[]
}

const base32 = { bits: 5, group: 8, remainders: [0, 2, 4, 5, 7] }
const base64 = { bits: 6, group: 4, remainders: [0, 2, 3] }

export const ALPHABETS: Readonly<Record<number, Alphabet>> = {
  [MODE_BASE64_STD]: { digits: /^[A-Za-z0-9+/]*$/, ...base64 },
  [MODE_BASE64_URL]: { digits: /^[A-Za-z0-9_-]*$/, ...base64 },
  [MODE_BASE32_STD]: { digits: /^[A-Za-z2-7]*$/, ...base32 },
  [MODE_BASE32_HEX]: { digits: /^[A-Va-v0-9]*$/, ...base32 },
  [MODE_BASE16]: { digits: /^[A-Fa-f0-9]*$/, bits: 4, group: 2, remainders: [0] },
}
