// Where in a value something is that cannot travel, and what. Called only when there is such a thing.

import { types } from 'node:util'

const IDENTIFIER = /^[\p{ID_Start}$_][\p{ID_Continue}$]*$/u
const LONGEST_KEY = 40

/** The path to an element or a property: `rows[3].name`. */
export function inside(place: string, key: string | number): string {
  if (typeof key === 'number') return `${place}[${key}]`
  if (IDENTIFIER.test(key)) return `${place}.${key}`
  const shown = key.length > LONGEST_KEY ? `${key.slice(0, LONGEST_KEY)}…` : key
  return `${place}[${JSON.stringify(shown)}]`
}

/** What a value is, in words that its owner knows: `a function`, `an object of the class Point`. */
export function describe(value: unknown): string {
  if (typeof value === 'symbol') return 'a symbol'
  // Whatever is asked of these may be a call of something
  if (types.isProxy(value)) return typeof value === 'function' ? 'a function' : 'a proxy'
  if (typeof value === 'function') return value.name ? `the function ${value.name}` : 'a function'
  if (isArrowTable(value)) return 'a table of apache-arrow'
  const name = Object.getPrototypeOf(value)?.constructor?.name
  return `an object of the class ${typeof name === 'string' && name !== '' ? name : tagOf(value)}`
}

const ADVICE: Readonly<Record<string, string>> = {
  Promise: 'Await it first',
  Generator: 'Make an array of its values first, or read those of a task with stream()',
  AsyncGenerator: 'Make an array of its values first, or read those of a task with stream()',
  ArrayBuffer: 'Send a Uint8Array of it instead',
  SharedArrayBuffer: 'Send a Uint8Array of it instead',
  DataView: 'Send a Uint8Array of it instead',
  Error: 'Send its message and its stack instead',
}

/** What can travel in its place. */
export function alternative(value: unknown): string {
  if (isArrowTable(value)) return 'Convert it with Table.from(table.toArray().map((row) => row.toJSON()))'
  return (
    ADVICE[tagOf(value)] ??
    'You can send numbers, strings, booleans, null, undefined, bigint, dates, typed arrays, tables, and plain objects, arrays, maps and sets of these'
  )
}

function isArrowTable(value: unknown): boolean {
  return !types.isProxy(value) && ['schema', 'numRows', 'getChild'].every((name) => name in Object(value))
}

/** `Promise` for instance, of whichever realm. */
function tagOf(value: unknown): string {
  return types.isProxy(value) ? '' : Object.prototype.toString.call(value).slice(8, -1)
}
