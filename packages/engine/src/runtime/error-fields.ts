// Converts an error's properties to plain JSON of limited size. A property can hold anything, such as a
// socket with its whole object graph.

import { types } from 'node:util'

const DEEPEST = 4
const MOST_ENTRIES = 100
const MOST_VALUES = 2000
const LONGEST = 65_536
/** The properties to skip, because the error body carries them separately or they are unsafe. */
const ELSEWHERE: ReadonlySet<string> = new Set(['message', 'stack', 'cause', '__proto__'])

/** Returns the error's properties, or undefined if it has none or a getter throws. */
export function fieldsOf(error: object): Record<string, unknown> | undefined {
  try {
    const { cause } = error as Error
    const entries = Object.entries(error).filter(([name]) => !ELSEWHERE.has(name))
    if (cause !== undefined && !isError(cause)) entries.push(['cause', cause])
    return entries.length === 0 ? undefined : new Summary().ofEntries(entries, 0)
  } catch {
    return undefined
  }
}

/** Returns whether the value is an error from any realm. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || types.isNativeError(value)
}

class Summary {
  #left = MOST_VALUES

  /** Summarises a value. Scalars are kept even after the size budget is used up. */
  of(value: unknown, depth: number): unknown {
    this.#left--
    if (typeof value === 'number' || typeof value === 'boolean' || value === null || value === undefined)
      return value
    if (typeof value === 'function') return `[Function ${value.name}]`
    if (typeof value !== 'object' || Buffer.isBuffer(value) || isError(value)) return shortened(String(value))
    if (types.isDate(value)) return value.toJSON()
    if (depth === DEEPEST || this.#left < 0 || ArrayBuffer.isView(value))
      return `[${value.constructor?.name ?? 'Object'}]`
    if (Array.isArray(value) || types.isSet(value) || types.isMap(value))
      return [...value].slice(0, MOST_ENTRIES).map((each) => this.of(each, depth + 1))
    return this.ofEntries(Object.entries(value), depth)
  }

  ofEntries(entries: [string, unknown][], depth: number): Record<string, unknown> {
    return Object.fromEntries(
      entries.slice(0, MOST_ENTRIES).map(([name, each]) => [name, this.of(each, depth + 1)]),
    )
  }
}

function shortened(text: string): string {
  return text.length <= LONGEST ? text : `${text.slice(0, LONGEST / 2)}…${text.slice(-LONGEST / 2)}`
}
