/**
 * A minimal tokeniser for the source of a function, used to find its parameters. The source has been
 * compiled, so it is valid. The main task is to skip brackets in strings, comments and regular expressions.
 */

/** A word, a character such as `(` or `,`, or the `value` of a literal. */
export interface Token {
  readonly kind: 'name' | 'sign' | 'value'
  readonly text: string
}

const SPACE = /(?:\s|\/\/[^\n\r\u2028\u2029]*|\/\*[\s\S]*?\*\/)+/y
/** Compilers may write letters as `\u00F6` or `\u{F6}`. */
const NAME = /#?(?:[\p{ID_Continue}$\u200c\u200d]|\\u[\da-fA-F]{4}|\\u\{[\da-fA-F]+\})+/uy
const STRING = /'(?:\\[\s\S]|[^'\\])*'|"(?:\\[\s\S]|[^"\\])*"/y
const EXPRESSION = /\/(?:\\.|\[(?:\\.|[^\]\\])*\]|[^/\\[])+\/\p{ID_Continue}*/uy
const TEMPLATE_TEXT = /(?:\\[\s\S]|\$(?!\{)|[^`\\$])*/y
const SIGN = /\+\+|--|[\s\S]/y
const ESCAPE = /\\u(?:\{([\da-fA-F]+)\}|([\da-fA-F]{4}))/g

/** Keywords that are followed by a value, so that a slash after them begins a regular expression. */
const BEFORE_VALUE = new Set(
  'return typeof instanceof in of new delete void throw case do else yield await extends'.split(' '),
)
/** Keywords whose parentheses are followed by a statement. */
const BEFORE_STATEMENT = new Set(['if', 'while', 'for', 'with'])

/** Reads the tokens of a source one by one. */
export class Tokens {
  readonly #source: string
  #at = 0
  #last: Token | null = null
  /** For each open parenthesis, whether a statement follows its closing parenthesis. */
  readonly #open: boolean[] = []
  #isStatement = false
  #isProperty = false
  #isNewLine = false

  constructor(source: string) {
    this.#source = source
  }

  /** Returns the next token, or null at the end. */
  next(): Token | null {
    this.#isNewLine = /[\n\r]/.test(this.#match(SPACE))
    if (this.#at >= this.#source.length) return null
    const before = this.#last
    this.#last = this.#read()
    this.#count(this.#last.text, before)
    return this.#last
  }

  #read(): Token {
    const name = this.#match(NAME)
    if (name !== '') return { kind: 'name', text: unescaped(name) }
    const character = this.#source[this.#at] as string
    if (character === '`') return this.#template()
    const isExpression = character === '/' && !this.#isAfterValue()
    if (this.#match(STRING) !== '' || (isExpression && this.#match(EXPRESSION) !== ''))
      return { kind: 'value', text: '' }
    return { kind: 'sign', text: this.#match(SIGN) }
  }

  /** Skips a template literal, whose expressions can contain further templates. */
  #template(): Token {
    this.#at++
    for (;;) {
      this.#match(TEMPLATE_TEXT)
      const isOver = this.#source[this.#at] !== '$'
      this.#at += isOver ? 1 : 2
      if (isOver) return { kind: 'value', text: '' }
      this.#last = null
      this.#skipBraces()
    }
  }

  #skipBraces(): void {
    for (let depth = 1; depth > 0; ) {
      const token = this.next()
      if (token === null) return
      if (token.kind !== 'sign') continue
      if (token.text === '{') depth++
      else if (token.text === '}') depth--
    }
  }

  /** Whether a slash is a division here. */
  #isAfterValue(): boolean {
    if (this.#last === null) return false
    const { kind, text } = this.#last
    if (kind === 'name') return this.#isProperty || !BEFORE_VALUE.has(text)
    if (text === ')') return !this.#isStatement
    // A brace ends an object or a block. Assume a block if a new line follows
    if (text === '}') return !this.#isNewLine
    return kind === 'value' || text === ']' || text === '++' || text === '--'
  }

  #count(text: string, before: Token | null): void {
    this.#isProperty = before?.kind === 'sign' && before.text === '.'
    if (text === '(') this.#open.push(before?.kind === 'name' && BEFORE_STATEMENT.has(before.text))
    if (text === ')') this.#isStatement = this.#open.pop() === true
  }

  #match(pattern: RegExp): string {
    pattern.lastIndex = this.#at
    const found = pattern.exec(this.#source)?.[0] ?? ''
    this.#at += found.length
    return found
  }
}

function unescaped(name: string): string {
  return name.replace(ESCAPE, (_, long?: string, short: string = '') =>
    String.fromCodePoint(Number.parseInt(long ?? short, 16)),
  )
}
