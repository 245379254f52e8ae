// JSON has integers of any length, and Python or Go write them. `JSON.parse` silently rounds those above 2⁵³.

/** Matches the start of each integer that may be above 2⁵³. It also matches such digits within some strings. */
const MAYBE_LONG_INTEGER = /(?:^|[[,:\s-])(?:9\d{15}|\d{17})/
const LONG_INTEGER = /^-?\d{16,}$/

/**
 * Parses JSON, and lets the caller replace each integer that `JSON.parse` would change.
 *
 * JavaScript itself writes the doubles from 2⁵³ to 10²¹ as digits. So a number counts as unchanged if JavaScript
 * writes it with the same digits, and the output of `JSON.stringify` never has an integer to replace.
 *
 * @param replace - Gets the integer as it was written, with its sign, and returns the value for its place.
 * @throws SyntaxError if the text is not JSON.
 * @throws RangeError if the text may have a long integer, and is nested more deeply than the call stack allows.
 */
export function parseJsonExactly(text: string, replace: (digits: string) => unknown): unknown {
  if (!MAYBE_LONG_INTEGER.test(text)) return JSON.parse(text)

  return JSON.parse(text, (_key: string, value: unknown, { source = '' }: { source?: string } = {}) =>
    LONG_INTEGER.test(source) && source !== String(value) ? replace(source) : value,
  )
}
