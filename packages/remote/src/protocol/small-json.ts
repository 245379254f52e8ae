/**
 * A parser for small JSON, which covers most headers of calls and replies. `JSON.parse` is faster for long
 * input. But for a call after a pause, it takes 4 µs, plus 1.5 µs to convert the bytes to a string; this
 * parser takes 1 µs. Tests compare its results with those of `JSON.parse`.
 */

/** With more bytes than this, `JSON.parse` is faster. */
export const SMALL = 128

const MINUS = 0x2d
const ZERO = 0x30
const NINE = 0x39
const QUOTE = 0x22
const BACKSLASH = 0x5c
const COMMA = 0x2c
const COLON = 0x3a
const [OPEN_LIST, CLOSE_LIST, OPEN, CLOSE] = [0x5b, 0x5d, 0x7b, 0x7d]
const MOST_DIGITS = 15
const DEEPEST = 8

/**
 * The size of the cache of recent strings, which is indexed by a hash of their bytes. The same names recur in
 * most calls.
 */
const KNOWN = 512
const LONGEST_KNOWN = 40
const known: string[] = new Array<string>(KNOWN).fill('')

let bytes: Buffer = Buffer.alloc(0)
let at = 0

/** Parses small JSON. Returns undefined for invalid or unusual input, which is left to `JSON.parse`. */
export function readSmallJson(json: Buffer): unknown {
  bytes = json
  at = 0
  const value = read(0)
  return at === json.length ? value : undefined
}

function read(depth: number): unknown {
  const first = bytes[at] as number
  if (first === QUOTE) return readString()
  if (first === OPEN) return depth < DEEPEST ? readObject(depth + 1) : undefined
  if (first === OPEN_LIST) return depth < DEEPEST ? readList(depth + 1) : undefined
  if (first === MINUS || (first >= ZERO && first <= NINE)) return readInteger()
  return readWord()
}

function readInteger(): number | undefined {
  const isNegative = bytes[at] === MINUS
  if (isNegative) at++
  const start = at
  let value = 0
  for (let byte = bytes[at] as number; byte >= ZERO && byte <= NINE; byte = bytes[++at] as number)
    value = value * 10 + byte - ZERO
  const digits = at - start
  if (digits === 0 || digits > MOST_DIGITS || (bytes[start] === ZERO && (digits > 1 || isNegative)))
    return undefined
  return isNegative ? -value : value
}

/** Reads an ASCII string without escapes. */
function readString(): string | undefined {
  const start = ++at
  let hash = 0
  let byte = bytes[at] as number
  while (byte !== QUOTE) {
    if (!(byte >= 0x20 && byte < 0x80) || byte === BACKSLASH) return undefined
    hash = (hash * 31 + byte) | 0
    byte = bytes[++at] as number
  }
  return textOf(start, at++, hash & (KNOWN - 1))
}

function textOf(start: number, end: number, place: number): string {
  const found = known[place] as string
  if (isText(found, start, end)) return found
  const text = bytes.toString('latin1', start, end)
  if (text.length <= LONGEST_KNOWN) known[place] = text
  return text
}

function isText(text: string, start: number, end: number): boolean {
  if (text.length !== end - start) return false
  for (let index = 0; index < text.length; index++)
    if (text.charCodeAt(index) !== bytes[start + index]) return false
  return true
}

function readList(depth: number): unknown[] | undefined {
  const list: unknown[] = []
  if (bytes[++at] === CLOSE_LIST) {
    at++
    return list
  }
  for (;;) {
    const value = read(depth)
    if (value === undefined) return undefined
    list.push(value)
    const next = bytes[at++]
    if (next === CLOSE_LIST) return list
    if (next !== COMMA) return undefined
  }
}

function readObject(depth: number): Record<string, unknown> | undefined {
  const object: Record<string, unknown> = {}
  if (bytes[++at] === CLOSE) {
    at++
    return object
  }
  for (;;) {
    const key = bytes[at] === QUOTE ? readString() : undefined
    if (key === undefined || key === '__proto__' || bytes[at++] !== COLON) return undefined
    const value = read(depth)
    if (value === undefined) return undefined
    assign(object, key, value)
    const next = bytes[at++]
    if (next === CLOSE) return object
    if (next !== COMMA) return undefined
  }
}

/**
 * Sets a property. V8 is faster if the code names the property, which saves a quarter of the time for a
 * call's header.
 */
function assign(object: Record<string, unknown>, key: string, value: unknown): void {
  if (key === 'id') object.id = value
  else if (key === 'interface') object.interface = value
  else if (key === 'method') object.method = value
  else if (key === 'ttl') object.ttl = value
  else if (key === 'args') object.args = value
  else object[key] = value
}

const words: readonly (readonly [text: string, value: boolean | null])[] = [
  ['null', null],
  ['true', true],
  ['false', false],
]

function readWord(): boolean | null | undefined {
  for (const [text, value] of words) {
    if (!isText(text, at, at + text.length)) continue
    at += text.length
    return value
  }
  return undefined
}

const MOST_ITEMS = 8

/** Like `JSON.stringify`, but faster for a number or a short array of numbers. */
export function jsonOf(value: unknown): string {
  if (typeof value === 'number') return `${value}`
  return (Array.isArray(value) && numbersOf(value)) || JSON.stringify(value)
}

function numbersOf(values: readonly unknown[]): string | undefined {
  if (values.length > MOST_ITEMS) return undefined
  let text = ''
  for (const each of values) {
    if (typeof each !== 'number') return undefined
    text += text === '' ? each : `,${each}`
  }
  return `[${text}]`
}
