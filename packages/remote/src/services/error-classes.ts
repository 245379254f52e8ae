// Counts errors by their class and code. Messages are never kept, because they may contain the data of
// callers.

import { CODES, RemoteError } from '../common/errors.ts'

/** The number of a method's errors with one class and code. */
export interface ErrorClassCount {
  /**
   * The class name, such as `TypeError`. It is `(other)` for thrown values that are not errors, and for new
   * classes once the method has 20 entries.
   */
  name: string
  /**
   * The error's code, such as `ECONNREFUSED`. If the error has none, this is the code of its cause, or empty.
   */
  code: string
  /** The number of such errors since the daemon started. */
  count: number
}

/** The maximum number of entries for a method, besides `(other)`. */
export const MAX_ERROR_CLASSES = 20
const OTHER_LABEL = '(other)'
/**
 * The class names and codes that may be recorded. Other strings are dropped, because they might be a sentence
 * or a path with a caller's data.
 */
const LABEL_PATTERN = /^[\w$.-]{1,64}$/
const KNOWN_CODES: ReadonlySet<unknown> = new Set(Object.values(CODES))

export function countError(counts: ErrorClassCount[], error: unknown): void {
  const find = (name: string, code: string) => counts.find((each) => each.name === name && each.code === code)
  let [name, code] = labelsOf(error)
  if (counts.length >= MAX_ERROR_CLASSES && !find(name, code)) [name, code] = [OTHER_LABEL, '']
  const entry = find(name, code)
  if (entry) entry.count++
  else counts.push({ name, code, count: 1 })
}

function labelsOf(error: unknown): [name: string, code: string] {
  try {
    if (typeof error !== 'object' || error === null) return [OTHER_LABEL, '']
    const { name, constructor: errorClass, cause } = error as Error
    // Most subclasses of Error leave `name` as 'Error', so use the constructor's name for them
    const className = name === 'Error' && errorClass !== Object ? errorClass?.name || name : name
    return [toLabel(className) || OTHER_LABEL, codeOf(error) || codeOf(cause)]
  } catch {
    // A getter of the error has thrown
    return [OTHER_LABEL, '']
  }
}

function codeOf(error: unknown): string {
  // A DOMException's name is more informative than its numeric code
  if (error instanceof DOMException) return ''
  const { code } = Object(error) as { code?: unknown }
  // Each protocol code has its own class, so the code would be redundant
  return error instanceof RemoteError && error.constructor !== RemoteError && KNOWN_CODES.has(code)
    ? ''
    : toLabel(code)
}

function toLabel(value: unknown): string {
  const text = typeof value === 'string' || typeof value === 'number' ? String(value) : ''
  return LABEL_PATTERN.test(text) ? text : ''
}
