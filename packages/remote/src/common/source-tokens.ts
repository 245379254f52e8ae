/**
 * A minimal tokeniser for the source of a function, used to find its parameters. The source has been
 * compiled, so it is valid. The main task is to skip brackets in strings, comments and regular expressions.
 */

/**
 * A token of the source: a word (`name`), punctuation such as `(` or `,` (`sign`), or a string, template or
 * regular expression (`value`).
 */
export interface Token {
  readonly kind: 'name' | 'sign' | 'value'
  readonly text: string
}

const SPACE = /(?:\s|\/\/[^\n\r\u2028\u2029]*|\/\*[\s\S]*?\*\/)+/y
/** Matches an identifier. Compilers may escape its letters as `\u00F6` or `\u{F6}`. */
const NAME = /#?(?:[\p{ID_Continue}$\u200c\u200d]|\\u[\da-fA-F]{4}|\\u\{[\da-fA-F]+\})+/uy
const STRING = /'(?:\\[\s\S]|[^'\\])*'|"(?:\\[\s\S]|[^"\\])*"/y
const REGEXP_LITERAL = /\/(?:\\.|\[(?:\\.|[^\]\\])*\]|[^/\\[])+\/\p{ID_Continue}*/uy
const TEMPLATE_TEXT = /(?:\\[\s\S]|\$(?!\{)|[^`\\$])*/y
const PUNCTUATOR = /\+\+|--|[\s\S]/y
const ESCAPE = /\\u(?:\{([\da-fA-F]+)\}|([\da-fA-F]{4}))/g

/** Keywords that are followed by a value, so that a slash after them begins a regular expression. */
const KEYWORDS_BEFORE_VALUE = new Set(
  'return typeof instanceof in of new delete void throw case do else yield await extends'.split(' '),
)
/**
 * Keywords whose condition in parentheses is followed by a statement. A slash after the closing parenthesis
 * begins a regular expression.
 */
const KEYWORDS_BEFORE_STATEMENT = new Set(['if', 'while', 'for', 'with'])

/** Reads the tokens of a source one by one. */
export class Tokenizer {
  readonly #source: string
  #position = 0
  #lastToken: Token | null = null
  /** For each open parenthesis, whether a statement follows its closing parenthesis. */
  readonly #openParentheses: boolean[] = []
  #isStatement = false
  #isProperty = false
  #isNewLine = false

  constructor(source: string) {
    this.#source = source
  }

  /** Returns the next token, or null at the end. */
  next(): Token | null {
    this.#isNewLine = /[\n\r]/.test(this.#match(SPACE))
    if (this.#position >= this.#source.length) return null
    const previousToken = this.#lastToken
    this.#lastToken = this.#read()
    this.#trackContext(this.#lastToken.text, previousToken)
    return this.#lastToken
  }

  #read(): Token {
    const name = this.#match(NAME)
    if (name !== '') return { kind: 'name', text: unescapeName(name) }
    const character = this.#source[this.#position] as string
    if (character === '`') return this.#readTemplate()
    const isExpression = character === '/' && !this.#isAfterValue()
    if (this.#match(STRING) !== '' || (isExpression && this.#match(REGEXP_LITERAL) !== ''))
      return { kind: 'value', text: '' }
    return { kind: 'sign', text: this.#match(PUNCTUATOR) }
  }

  /** Skips a template literal, whose expressions can contain further templates. */
  #readTemplate(): Token {
    this.#position++
    for (;;) {
      this.#match(TEMPLATE_TEXT)
      const isOver = this.#source[this.#position] !== '$'
      this.#position += isOver ? 1 : 2
      if (isOver) return { kind: 'value', text: '' }
      this.#lastToken = null
      this.#skipBraces()
    }
  }

  #skipBraces(): void {
    for (let depth = 1; depth > 0;) {
      const token = this.next()
      if (token === null) return
      if (token.kind !== 'sign') continue
      if (token.text === '{') depth++
      else if (token.text === '}') depth--
    }
  }

  /**
   * Whether the last token ended a value. If so, a slash is a division and not the start of a regular
   * expression.
   */
  #isAfterValue(): boolean {
    if (this.#lastToken === null) return false
    const { kind, text } = this.#lastToken
    if (kind === 'name') return this.#isProperty || !KEYWORDS_BEFORE_VALUE.has(text)
    if (text === ')') return !this.#isStatement
    // A brace ends an object or a block. Assume a block if a new line follows
    if (text === '}') return !this.#isNewLine
    return kind === 'value' || text === ']' || text === '++' || text === '--'
  }

  #trackContext(text: string, before: Token | null): void {
    this.#isProperty = before?.kind === 'sign' && before.text === '.'
    if (text === '(')
      this.#openParentheses.push(before?.kind === 'name' && KEYWORDS_BEFORE_STATEMENT.has(before.text))
    if (text === ')') this.#isStatement = this.#openParentheses.pop() === true
  }

  #match(pattern: RegExp): string {
    pattern.lastIndex = this.#position
    const matchedText = pattern.exec(this.#source)?.[0] ?? ''
    this.#position += matchedText.length
    return matchedText
  }
}

function unescapeName(name: string): string {
  return name.replace(ESCAPE, (_, long?: string, short: string = '') =>
    String.fromCodePoint(Number.parseInt(long ?? short, 16)),
  )
}
