/** The digits of Z85 (RFC 32), in order of value. */
export const Z85_DIGITS =
  '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#'

/** The number of digits that encode four bytes. */
export const Z85_GROUP_DIGITS = 5

/** Returns the value of the group of digits that starts at `start`; NaN if a digit is invalid. */
export function decodeZ85Group(text: string, start: number): number {
  let value = 0
  for (let index = start; index < start + Z85_GROUP_DIGITS; index++) {
    const digit = Z85_DIGITS.indexOf(text.charAt(index))
    value = value * Z85_DIGITS.length + (digit < 0 ? Number.NaN : digit)
  }
  return value
}

/** Whether each group of a text encodes four bytes. The caller has checked that the groups are complete. */
export function hasValidZ85Groups(text: string): boolean {
  for (let start = 0; start < text.length; start += Z85_GROUP_DIGITS)
    if (!(decodeZ85Group(text, start) < 2 ** 32)) return false
  return true
}
