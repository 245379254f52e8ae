import { text } from '../common/arguments.ts'
import { CzmqError, invalidValue } from '../common/errors.ts'
import { quoteValue } from '../common/zpl.ts'

/**
 * The limits of ZPL. Content is checked when it enters a tree, so that every tree can be saved and loaded
 * again.
 */

/** C truncates longer lines. */
export const MAX_LINE_BYTES = 1024
/**
 * The maximum number of items in a tree. C destroys a tree recursively, so 200,000 items overflow the stack
 * of a thread. C also scans all siblings to add an item, so adding 100,000 siblings takes ten seconds.
 */
export const MAX_ITEMS = 20_000

const INDENT_SPACES = 4
const NAME_PATTERN = /^[A-Za-z0-9$\-_@.&+/]+$/
const LINE_BREAK = /[\n\r]/
const LONE_SURROGATE = /\p{Surrogate}/u

/** Checks a name: letters, digits and `$-_@.&+/`, with no `/` at either end. */
export function checkName(name: string, value: unknown): string {
  const checked = text(name, value)
  if (!NAME_PATTERN.test(checked))
    throw invalidValue(name, 'must consist of letters, digits, and any of $ - _ @ . & + /')
  if (checked.startsWith('/') || checked.endsWith('/'))
    throw invalidValue(name, 'must not have a / at its start or end')
  return checked
}

/**
 * Checks a value: a single line, which may contain both `'` and `"` only if it needs no surrounding quotes.
 */
export function checkValue(name: string, value: unknown): string | null {
  if (value === null) return null
  const checked = text(name, value)
  if (LINE_BREAK.test(checked)) throw invalidValue(name, 'must not contain a line break')
  if (quoteValue(checked) === null)
    throw invalidValue(name, 'must not contain both single and double quotes if it needs quoting')
  if (LONE_SURROGATE.test(checked)) throw invalidValue(name, 'must not contain half of a surrogate pair')
  return checked
}

/** Checks one line of a comment. */
export function checkComment(name: string, value: unknown): string | null {
  if (value === null) return null
  const checked = text(name, value)
  if (LINE_BREAK.test(checked)) throw invalidValue(name, 'must not contain a line break')
  if (LONE_SURROGATE.test(checked)) throw invalidValue(name, 'must not contain half of a surrogate pair')
  if (Buffer.byteLength(checked) >= MAX_LINE_BYTES)
    throw invalidValue(name, 'must be shorter than 1024 bytes')
  return checked
}

/** Checks a path such as `/curve/secret-key`, and returns its segments. */
export function checkPath(name: string, value: unknown): string[] {
  const segments = text(name, value).replace(/^\//, '').split('/')
  if (segments.some((each) => !NAME_PATTERN.test(each)))
    throw invalidValue(name, 'must consist of names separated by /')
  return segments
}

/**
 * Formats an item as a line. The root's children have depth 1. A value that cannot be quoted is written
 * without quotes. That is safe, because such a value can only have been read from a file in that form: C
 * reads `a = # it's "x"` as the value `# it's "x"`.
 */
export function formatLine(depth: number, name: string, value: string | null): string {
  const indent = ' '.repeat(INDENT_SPACES * (depth - 1))
  return value === null ? `${indent}${name}\n` : `${indent}${name} = ${quoteValue(value) ?? value}\n`
}

/** Throws if C would truncate the item's line. */
export function checkLine(depth: number, name: string, value: string | null): void {
  if (
    depth > MAX_LINE_BYTES / INDENT_SPACES ||
    Buffer.byteLength(formatLine(depth, name, value)) > MAX_LINE_BYTES + 1
  )
    throw invalidValue(
      'value',
      `would make the line longer than ${MAX_LINE_BYTES} bytes, including name and indentation`,
    )
}

/** Throws if a tree would have more items than C can handle. */
export function checkCount(count: number, syscall: string): void {
  if (count > MAX_ITEMS)
    throw new CzmqError('EMSGSIZE', `EMSGSIZE: more than ${MAX_ITEMS} items, ${syscall}`, { syscall })
}
