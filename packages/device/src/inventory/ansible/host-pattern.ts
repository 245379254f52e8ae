import { isIPv6 } from 'node:net'
import { MAX_DEVICES } from '../source.ts'

/** Matches a range such as `[01:20]` or `[a:f]`, with an optional step as a third part. */
const RANGE = /\[(\d*|[a-z]):(\d+|[a-z])(?::(\d+))?\]/i
const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ'
const MAX_PATTERN_LENGTH = 255

/**
 * Expands a pattern such as `sw[01:20].example.org:2222` into names and a port.
 *
 * @throws RangeError
 */
export function expandHostPattern(pattern: string): { names: string[]; port: string | undefined } {
  if (pattern.length > MAX_PATTERN_LENGTH)
    throw new RangeError(`the name of a host has more than ${MAX_PATTERN_LENGTH} characters`)
  // Colons in brackets belong to a range or an address
  const [, name = pattern, port] = /^((?:[^:[\]]|\[[^\]]*\])+):(\d+)$/.exec(pattern) ?? []
  const address = name.slice(1, -1)
  return { names: name === `[${address}]` && isIPv6(address) ? [address] : expand(name), port }
}

function expand(pattern: string): string[] {
  const found = RANGE.exec(pattern)
  if (found === null) return [pattern]
  const [range, from = '', to = '', step = '1'] = found
  const isNumber = /^\d+$/.test(to)
  const indexOf = (text: string) => (isNumber ? Number(text) : LETTERS.indexOf(text || '0'))
  const first = indexOf(from)
  const by = Math.max(Number(step), 1)
  const count = Math.floor((indexOf(to) - first) / by) + 1
  const before = pattern.slice(0, found.index)
  const ends = expand(pattern.slice(found.index + range.length))
  if (!(first >= 0 && count >= 1 && count * ends.length <= MAX_DEVICES))
    throw new RangeError('a range in a name is empty or too large')
  return Array.from({ length: count }, (_, index) => first + index * by).flatMap((each) => {
    const part = isNumber ? String(each).padStart(from.length, '0') : LETTERS.charAt(each)
    return ends.map((end) => `${before}${part}${end}`)
  })
}
