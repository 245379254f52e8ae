// Reads Python's literals as serpent writes them, and Pyro's json, which has NaN, Infinity and integers of
// any size.
import { type Builder, malformed, utf8Of } from './builder.ts'
import type { Syntax } from './literal-writer.ts'

const NUMBER = /-?\d+(?:\.\d*)?(?:[eE][-+]?\d+)?/y
const PLAIN = { "'": /[^'\\]*/y, '"': /[^"\\]*/y }
const WORDS: readonly (readonly [string, unknown])[] = [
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
/** serpent writes subclasses of `float` and `str` with `repr`, and NumPy 2 puts its type around the value. */
const NUMPY = /np\.(?:float64|str_)\(/y
const NUMPY_WORDS: typeof WORDS = [
  ['nan', Number.NaN],
  ['inf', Number.POSITIVE_INFINITY],
  ['-inf', Number.NEGATIVE_INFINITY],
]
const NAME = /<?[a-z_][\w.]{0,40}/iy
const ESCAPES = new Map(
  [...'abfnrtv\\\'"/'].map((each, at) => [each, '\x07\b\f\n\r\t\v\\\'"/'.charCodeAt(at)]),
)
const HEX_DIGITS: Readonly<Record<string, number>> = { x: 2, u: 4, U: 8 }

/** @throws BadRequest, TooLarge */
export function readLiteral(data: Buffer, builder: Builder, syntax: Syntax): unknown {
  return new LiteralReader(utf8Of(data, 0, data.length), builder, syntax).all()
}

class LiteralReader {
  readonly #text: string
  readonly #builder: Builder
  readonly #syntax: Syntax
  #at: number

  constructor(text: string, builder: Builder, syntax: Syntax) {
    this.#text = text
    this.#builder = builder
    this.#syntax = syntax
    this.#at = text[0] === '#' ? text.indexOf('\n') + 1 : 0
  }

  all(): unknown {
    const value = this.#value(0)
    if (this.#peek() !== undefined) this.#fail('the end')
    return value
  }

  #fail(expected: string): never {
    throw malformed(`expected ${expected} at character ${this.#at}`)
  }

  /** Skips white space, and returns the next character. */
  #peek(): string | undefined {
    let next = this.#text[this.#at]
    while (next === ' ' || next === '\n' || next === '\r' || next === '\t') next = this.#text[++this.#at]
    return next
  }

  #takes(character: string): boolean {
    if (this.#peek() !== character) return false
    this.#at++
    return true
  }

  #expect(character: string): void {
    if (!this.#takes(character)) this.#fail(`'${character}'`)
  }

  #value(depth: number): unknown {
    this.#builder.count()
    const first = this.#peek()
    if (first === "'" || first === '"') return this.#string(first)
    if (first !== '[' && first !== '(' && first !== '{' && first !== 'b') return this.#scalar()
    this.#builder.enter(depth)
    this.#at++
    if (first === 'b') return this.#builder.bytes(this.#bytes())
    if (first === '{') return this.#braces(depth + 1)
    const close = first === '[' ? ']' : ')'
    if (this.#takes(close)) return []
    const item = this.#value(depth + 1)
    if (close === ')' && this.#peek() !== ',') return this.#complex(item, depth + 1)
    return this.#items(item, close, depth + 1)
  }

  #scalar(words: typeof WORDS = WORDS): unknown {
    NUMBER.lastIndex = this.#at
    if (NUMBER.test(this.#text)) {
      const text = this.#text.slice(this.#at, NUMBER.lastIndex)
      this.#at += text.length
      return /[.eE]/.test(text) ? Number(text) : this.#builder.integer(text)
    }
    const word = words.find(([each]) => this.#text.startsWith(each, this.#at))
    if (!word) return words === WORDS ? this.#numpy() : this.#unreadable()
    this.#at += word[0].length
    return word[1]
  }

  #numpy(): unknown {
    NUMPY.lastIndex = this.#at
    if (this.#syntax !== 'serpent' || !NUMPY.test(this.#text)) this.#unreadable()
    this.#at = NUMPY.lastIndex
    const first = this.#peek()
    const value = first === "'" || first === '"' ? this.#string(first) : this.#scalar(NUMPY_WORDS)
    this.#expect(')')
    return value
  }

  #unreadable(): never {
    NAME.lastIndex = this.#at
    const [name] = (this.#syntax === 'serpent' && NAME.exec(this.#text)) || []
    if (name === undefined) this.#fail('a value')
    throw malformed(
      `expected a value at character ${this.#at}, but serpent has written '${name}'. Convert the value to a built-in type in Python, or use the serializer json or msgpack`,
    )
  }

  /** Consumes a separator, and returns whether another item follows. A trailing comma is allowed. */
  #continues(close: string): boolean {
    if (this.#takes(',')) return !this.#takes(close)
    this.#expect(close)
    return false
  }

  #items(first: unknown, close: string, depth: number): unknown[] {
    const items = [first]
    while (this.#continues(close)) items.push(this.#value(depth))
    return this.#builder.list(items)
  }

  /** serpent writes `(1.0-2.0j)`, and also `(0.0+-0.0j)`. */
  #complex(real: unknown, depth: number): unknown {
    this.#takes('+')
    const imag = this.#value(depth)
    if (typeof real !== 'number' || typeof imag !== 'number') this.#fail('a complex number')
    this.#expect('j')
    this.#expect(')')
    return { __class__: 'complex', real, imag }
  }

  #braces(depth: number): unknown {
    if (this.#takes('}')) return {}
    const keys = [this.#value(depth)]
    if (!this.#takes(':')) return this.#builder.set(this.#items(keys[0], '}', depth))
    const values = [this.#value(depth)]
    while (this.#continues('}')) {
      keys.push(this.#value(depth))
      this.#expect(':')
      values.push(this.#value(depth))
    }
    const bytes = this.#syntax === 'serpent' ? bytesIn(keys, values) : null
    return bytes ? this.#builder.bytes(bytes) : this.#builder.dict(keys, values)
  }

  #bytes(): Buffer {
    const quote = this.#text[this.#at]
    const text = quote === "'" || quote === '"' ? this.#string(quote) : this.#fail('a quote')
    return /[\u0100-\uffff]/.test(text) ? this.#fail('bytes') : Buffer.from(text, 'latin1')
  }

  #string(quote: "'" | '"'): string {
    const text = this.#text
    const start = this.#at + 1
    const plain = PLAIN[quote]
    plain.lastIndex = start
    plain.test(text)
    let end = plain.lastIndex
    while (end < text.length && text[end] !== quote) end += text[end] === '\\' ? 2 : 1
    if (end >= text.length) this.#fail('the end of the string')
    this.#at = end + 1
    return end === plain.lastIndex ? text.slice(start, end) : unescaped(text.slice(start, end))
  }
}

/** Decodes serpent's encoding of bytes: `{'data': …, 'encoding': 'base64'}`. */
function bytesIn(keys: readonly unknown[], values: readonly unknown[]): Buffer | null {
  if (keys.length !== 2 || values[keys.indexOf('encoding')] !== 'base64') return null
  const data = values[keys.indexOf('data')]
  const bytes = typeof data === 'string' ? Buffer.from(data, 'base64') : null
  return bytes?.toString('base64') === data ? bytes : null
}

/**
 * Decodes escapes into a buffer, because building a string from single characters takes 32 bytes for each.
 */
function unescaped(text: string): string {
  const units = Buffer.allocUnsafe(2 * text.length)
  let size = 0
  for (let at = 0; at < text.length; at++) {
    let code = text.charCodeAt(at)
    if (code === 0x5c) {
      const letter = text.charAt(++at)
      const digits = HEX_DIGITS[letter] ?? 0
      code = digits > 0 ? hexAt(text, at + 1, digits) : (ESCAPES.get(letter) ?? Number.NaN)
      if (!(code <= 0x10ffff)) throw malformed('a string has an invalid escape')
      at += digits
    }
    if (code > 0xffff) size += units.write(String.fromCodePoint(code), size, 'utf16le')
    else size = units.writeUInt16LE(code, size)
  }
  return units.toString('utf16le', 0, size)
}

function hexAt(text: string, at: number, digits: number): number {
  return at + digits <= text.length && text[at + digits - 1]?.trim()
    ? Number(`0x${text.slice(at, at + digits)}`)
    : Number.NaN
}
