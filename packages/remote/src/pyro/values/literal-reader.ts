// Parses two formats: Python literals as the serpent serializer writes them, and Pyro's variant of JSON,
// which has NaN, Infinity and integers of any size.
import { createMalformedError, decodeUtf8, type ValueBuilder } from './builder.ts'
import type { Syntax } from './literal-writer.ts'

const NUMBER = /-?\d+(?:\.\d*)?(?:[eE][-+]?\d+)?/y
const UNESCAPED_RUN = { "'": /[^'\\]*/y, '"': /[^"\\]*/y }
const KEYWORDS: readonly (readonly [string, unknown])[] = [
  ['None', null],
  ['True', true],
  ['False', false],
  ['null', null],
  ['true', true],
  ['false', false],
  ['NaN', Number.NaN],
  ['Infinity', Number.POSITIVE_INFINITY],
  ['-Infinity', Number.NEGATIVE_INFINITY],
]
/**
 * Matches the start of a NumPy 2 value such as `np.float64(1.5)`. These appear because serpent writes
 * subclasses of `float` and `str` with `repr`.
 */
const NUMPY_PREFIX = /np\.(?:float64|str_)\(/y
const NUMPY_KEYWORDS: typeof KEYWORDS = [
  ['nan', Number.NaN],
  ['inf', Number.POSITIVE_INFINITY],
  ['-inf', Number.NEGATIVE_INFINITY],
]
const NAME = /<?[a-z_][\w.]{0,40}/iy
const ESCAPES = new Map(
  [...'abfnrtv\\\'"/'].map((each, at) => [each, '\x07\b\f\n\r\t\v\\\'"/'.charCodeAt(at)]),
)
const HEX_DIGITS: Readonly<Record<string, number>> = { x: 2, u: 4, U: 8 }

/**
 * Parses UTF-8 text as one value in the given syntax.
 *
 * @throws BadRequest if the text is malformed; TooLarge if the value exceeds a limit.
 */
export function readLiteral(data: Buffer, builder: ValueBuilder, syntax: Syntax): unknown {
  return new LiteralReader(decodeUtf8(data, 0, data.length), builder, syntax).readAll()
}

class LiteralReader {
  readonly #text: string
  readonly #builder: ValueBuilder
  readonly #syntax: Syntax
  #offset: number

  constructor(text: string, builder: ValueBuilder, syntax: Syntax) {
    this.#text = text
    this.#builder = builder
    this.#syntax = syntax
    this.#offset = text[0] === '#' ? text.indexOf('\n') + 1 : 0
  }

  readAll(): unknown {
    const value = this.#readValue(0)
    if (this.#peek() !== undefined) this.#fail('the end')
    return value
  }

  #fail(expected: string): never {
    throw createMalformedError(`expected ${expected} at character ${this.#offset}`)
  }

  /** Skips white space, and returns the next character. */
  #peek(): string | undefined {
    let next = this.#text[this.#offset]
    while (next === ' ' || next === '\n' || next === '\r' || next === '\t') next = this.#text[++this.#offset]
    return next
  }

  #accept(character: string): boolean {
    if (this.#peek() !== character) return false
    this.#offset++
    return true
  }

  #expect(character: string): void {
    if (!this.#accept(character)) this.#fail(`'${character}'`)
  }

  #readValue(depth: number): unknown {
    this.#builder.count()
    const first = this.#peek()
    if (first === "'" || first === '"') return this.#readString(first)
    if (first !== '[' && first !== '(' && first !== '{' && first !== 'b') return this.#readScalar()
    this.#builder.enter(depth)
    this.#offset++
    if (first === 'b') return this.#builder.bytes(this.#readBytes())
    if (first === '{') return this.#readDictOrSet(depth + 1)
    const close = first === '[' ? ']' : ')'
    if (this.#accept(close)) return []
    const item = this.#readValue(depth + 1)
    if (close === ')' && this.#peek() !== ',') return this.#readComplex(item, depth + 1)
    return this.#readItems(item, close, depth + 1)
  }

  #readScalar(words: typeof KEYWORDS = KEYWORDS): unknown {
    NUMBER.lastIndex = this.#offset
    if (NUMBER.test(this.#text)) {
      const text = this.#text.slice(this.#offset, NUMBER.lastIndex)
      this.#offset += text.length
      return /[.eE]/.test(text) ? Number(text) : this.#builder.integer(text)
    }
    const word = words.find(([each]) => this.#text.startsWith(each, this.#offset))
    if (!word) return words === KEYWORDS ? this.#readNumpy() : this.#failOnValue()
    this.#offset += word[0].length
    return word[1]
  }

  #readNumpy(): unknown {
    NUMPY_PREFIX.lastIndex = this.#offset
    if (this.#syntax !== 'serpent' || !NUMPY_PREFIX.test(this.#text)) this.#failOnValue()
    this.#offset = NUMPY_PREFIX.lastIndex
    const first = this.#peek()
    const value = first === "'" || first === '"' ? this.#readString(first) : this.#readScalar(NUMPY_KEYWORDS)
    this.#expect(')')
    return value
  }

  #failOnValue(): never {
    NAME.lastIndex = this.#offset
    const [name] = (this.#syntax === 'serpent' && NAME.exec(this.#text)) || []
    if (name === undefined) this.#fail('a value')
    throw createMalformedError(
      `expected a value at character ${this.#offset}, but serpent has written '${name}'. Convert the value to a built-in type in Python, or use the serializer json or msgpack`,
    )
  }

  /** Consumes a separator, and returns whether another item follows. A trailing comma is allowed. */
  #hasNextItem(close: string): boolean {
    if (this.#accept(',')) return !this.#accept(close)
    this.#expect(close)
    return false
  }

  #readItems(first: unknown, close: string, depth: number): unknown[] {
    const items = [first]
    while (this.#hasNextItem(close)) items.push(this.#readValue(depth))
    return this.#builder.list(items)
  }

  /**
   * Reads the rest of a complex number, after its real part. serpent writes both `(1.0-2.0j)` and
   * `(0.0+-0.0j)`.
   */
  #readComplex(real: unknown, depth: number): unknown {
    this.#accept('+')
    const imag = this.#readValue(depth)
    if (typeof real !== 'number' || typeof imag !== 'number') this.#fail('a complex number')
    this.#expect('j')
    this.#expect(')')
    return { __class__: 'complex', real, imag }
  }

  #readDictOrSet(depth: number): unknown {
    if (this.#accept('}')) return {}
    const keys = [this.#readValue(depth)]
    if (!this.#accept(':')) return this.#builder.set(this.#readItems(keys[0], '}', depth))
    const values = [this.#readValue(depth)]
    while (this.#hasNextItem('}')) {
      keys.push(this.#readValue(depth))
      this.#expect(':')
      values.push(this.#readValue(depth))
    }
    const bytes = this.#syntax === 'serpent' ? decodeSerpentBytes(keys, values) : null
    return bytes ? this.#builder.bytes(bytes) : this.#builder.dict(keys, values)
  }

  #readBytes(): Buffer {
    const quote = this.#text[this.#offset]
    const text = quote === "'" || quote === '"' ? this.#readString(quote) : this.#fail('a quote')
    return /[\u0100-\uffff]/.test(text) ? this.#fail('bytes') : Buffer.from(text, 'latin1')
  }

  #readString(quote: "'" | '"'): string {
    const text = this.#text
    const start = this.#offset + 1
    const unescapedRun = UNESCAPED_RUN[quote]
    unescapedRun.lastIndex = start
    unescapedRun.test(text)
    let end = unescapedRun.lastIndex
    while (end < text.length && text[end] !== quote) end += text[end] === '\\' ? 2 : 1
    if (end >= text.length) this.#fail('the end of the string')
    this.#offset = end + 1
    return end === unescapedRun.lastIndex ? text.slice(start, end) : decodeEscapes(text.slice(start, end))
  }
}

/** Decodes serpent's encoding of bytes: `{'data': …, 'encoding': 'base64'}`. */
function decodeSerpentBytes(keys: readonly unknown[], values: readonly unknown[]): Buffer | null {
  if (keys.length !== 2 || values[keys.indexOf('encoding')] !== 'base64') return null
  const data = values[keys.indexOf('data')]
  const bytes = typeof data === 'string' ? Buffer.from(data, 'base64') : null
  return bytes?.toString('base64') === data ? bytes : null
}

/**
 * Decodes the escapes in a string. It writes to a buffer, because appending single characters to a string
 * takes 32 bytes of memory for each.
 */
function decodeEscapes(text: string): string {
  const units = Buffer.allocUnsafe(2 * text.length)
  let size = 0
  for (let at = 0; at < text.length; at++) {
    let code = text.charCodeAt(at)
    if (code === 0x5c) {
      const letter = text.charAt(++at)
      const digits = HEX_DIGITS[letter] ?? 0
      code = digits > 0 ? parseHex(text, at + 1, digits) : (ESCAPES.get(letter) ?? Number.NaN)
      if (!(code <= 0x10ffff)) throw createMalformedError('a string has an invalid escape')
      at += digits
    }
    if (code > 0xffff) size += units.write(String.fromCodePoint(code), size, 'utf16le')
    else size = units.writeUInt16LE(code, size)
  }
  return units.toString('utf16le', 0, size)
}

function parseHex(text: string, at: number, digits: number): number {
  return at + digits <= text.length && text[at + digits - 1]?.trim()
    ? Number(`0x${text.slice(at, at + digits)}`)
    : Number.NaN
}
