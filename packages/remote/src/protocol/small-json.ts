/**
 * A parser for short JSON texts, such as most headers of calls and replies. For a call that arrives after a
 * pause, this parser reads the header in 1 µs. `JSON.parse` takes 4 µs, plus 1.5 µs to convert the bytes to a
 * string. For long input, `JSON.parse` is faster. Tests verify that both give the same results.
 */

/** With more bytes than this, `JSON.parse` is faster. */
export const MAX_SMALL_JSON_BYTES = 128

const MINUS = 0x2d
const ZERO = 0x30
const NINE = 0x39
const QUOTE = 0x22
const BACKSLASH = 0x5c
const COMMA = 0x2c
const COLON = 0x3a
const OPEN_LIST = 0x5b
const CLOSE_LIST = 0x5d
const OPEN_OBJECT = 0x7b
const CLOSE_OBJECT = 0x7d
const MAX_DIGITS = 15
const MAX_DEPTH = 8

/**
 * The size of the cache of recent strings, which is indexed by a hash of their bytes. The same names recur in
 * most calls.
 */
const STRING_CACHE_SIZE = 512
const MAX_CACHED_LENGTH = 40
const stringCache: string[] = new Array<string>(STRING_CACHE_SIZE).fill('')
/**
 * The bytes of the cached strings. The input is compared with these bytes, which is faster than reading
 * the strings' characters.
 */
const cachedBytes = new Uint8Array(STRING_CACHE_SIZE * MAX_CACHED_LENGTH)

/** The parser's state. V8 updates the fields of a constant object faster than module-level variables. */
const input: { bytes: Buffer; offset: number } = { bytes: Buffer.alloc(0), offset: 0 }

/** Parses small JSON. Returns undefined for invalid or unusual input, which is left to `JSON.parse`. */
export function readSmallJson(json: Buffer): unknown {
  input.bytes = json
  input.offset = 0
  const value = read(0)
  return input.offset === json.length ? value : undefined
}

function read(depth: number): unknown {
  const first = input.bytes[input.offset] as number
  if (first === QUOTE) return readString()
  if (first === OPEN_OBJECT) return depth < MAX_DEPTH ? readObject(depth + 1) : undefined
  if (first === OPEN_LIST) return depth < MAX_DEPTH ? readList(depth + 1) : undefined
  if (first === MINUS || (first >= ZERO && first <= NINE)) return readInteger()
  return readLiteral()
}

function readInteger(): number | undefined {
  const isNegative = input.bytes[input.offset] === MINUS
  if (isNegative) input.offset++

  const start = input.offset
  let value = 0
  for (
    let byte = input.bytes[input.offset] as number;
    byte >= ZERO && byte <= NINE;
    byte = input.bytes[++input.offset] as number
  )
    value = value * 10 + byte - ZERO

  const digits = input.offset - start
  if (digits === 0 || digits > MAX_DIGITS || (input.bytes[start] === ZERO && (digits > 1 || isNegative)))
    return undefined
  return isNegative ? -value : value
}

/** Reads an ASCII string without escapes. */
function readString(): string | undefined {
  const bytes = input.bytes
  const start = input.offset + 1
  let end = start
  let hash = 0
  for (let byte = bytes[end] as number; byte !== QUOTE; byte = bytes[++end] as number) {
    if (!(byte >= 0x20 && byte < 0x80) || byte === BACKSLASH) return undefined
    hash = (Math.imul(hash, 31) + byte) | 0
  }
  input.offset = end + 1
  return getCachedString(bytes, start, end, hash & (STRING_CACHE_SIZE - 1))
}

function getCachedString(bytes: Buffer, start: number, end: number, slot: number): string {
  const cachedString = stringCache[slot] as string
  const shift = slot * MAX_CACHED_LENGTH - start
  if (cachedString.length === end - start) {
    let index = start
    while (index < end && cachedBytes[shift + index] === bytes[index]) index++
    if (index === end) return cachedString
  }
  const text = bytes.toString('latin1', start, end)
  if (text.length > MAX_CACHED_LENGTH) return text
  for (let index = start; index < end; index++) cachedBytes[shift + index] = bytes[index] as number
  stringCache[slot] = text
  return text
}

function matchesBytes(text: string, start: number): boolean {
  for (let index = 0; index < text.length; index++)
    if (text.charCodeAt(index) !== input.bytes[start + index]) return false
  return true
}

function readList(depth: number): unknown[] | undefined {
  const list: unknown[] = []
  if (input.bytes[++input.offset] === CLOSE_LIST) {
    input.offset++
    return list
  }
  for (;;) {
    const value = read(depth)
    if (value === undefined) return undefined
    list.push(value)
    const next = input.bytes[input.offset++]
    if (next === CLOSE_LIST) return list
    if (next !== COMMA) return undefined
  }
}

function readObject(depth: number): Record<string, unknown> | undefined {
  const object: Record<string, unknown> = {}
  if (input.bytes[++input.offset] === CLOSE_OBJECT) {
    input.offset++
    return object
  }
  for (;;) {
    const key = input.bytes[input.offset] === QUOTE ? readString() : undefined
    if (key === undefined || key === '__proto__' || input.bytes[input.offset++] !== COLON) return undefined
    const value = read(depth)
    if (value === undefined) return undefined
    assign(object, key, value)
    const next = input.bytes[input.offset++]
    if (next === CLOSE_OBJECT) return object
    if (next !== COMMA) return undefined
  }
}

/**
 * Sets a property. Common keys are spelt out, because V8 assigns literal keys faster. That saves a quarter of
 * the time for a call's header.
 */
function assign(object: Record<string, unknown>, key: string, value: unknown): void {
  if (key === 'id') object.id = value
  else if (key === 'interface') object.interface = value
  else if (key === 'method') object.method = value
  else if (key === 'ttl') object.ttl = value
  else if (key === 'args') object.args = value
  else object[key] = value
}

const LITERALS: readonly (readonly [text: string, value: boolean | null])[] = [
  ['null', null],
  ['true', true],
  ['false', false],
]

function readLiteral(): boolean | null | undefined {
  for (const [text, value] of LITERALS) {
    if (!matchesBytes(text, input.offset)) continue
    input.offset += text.length
    return value
  }
  return undefined
}

const MAX_FAST_ITEMS = 8

/** Like `JSON.stringify`, but faster for a number or a short array of numbers. */
export function stringifyJson(value: unknown): string {
  if (typeof value === 'number') return `${value}`
  return (Array.isArray(value) && stringifyNumbers(value)) || JSON.stringify(value)
}

function stringifyNumbers(values: readonly unknown[]): string | undefined {
  if (values.length > MAX_FAST_ITEMS) return undefined
  let text = ''
  for (const each of values) {
    if (typeof each !== 'number') return undefined
    text += text === '' ? each : `,${each}`
  }
  return `[${text}]`
}
