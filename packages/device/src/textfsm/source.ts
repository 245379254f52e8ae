/** The error for an invalid regular expression. The caller adds the file and line. */
export class InvalidPattern extends Error {
  override readonly name = 'InvalidPattern'
}

/** Reads a regular expression from left to right. */
export class PatternScanner {
  readonly text: string
  #at = 0

  constructor(text: string) {
    this.text = text
  }

  get isAtEnd(): boolean {
    return this.#at >= this.text.length
  }

  /** Returns whether `expected` is next, without consuming it. */
  isNext(expected: string): boolean {
    return this.text.startsWith(expected, this.#at)
  }

  /** Consumes `expected` if it is next, and returns whether it was. */
  consume(expected: string): boolean {
    const isNext = this.isNext(expected)
    if (isNext) this.#at += expected.length
    return isNext
  }

  /** Consumes the match of a sticky `pattern` at the current position. Returns null if there is none. */
  match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at
    const found = pattern.exec(this.text)
    this.#at += found?.[0].length ?? 0
    return found
  }

  /** Consumes one character. Returns '' at the end. */
  next(): string {
    const code = this.text.codePointAt(this.#at)
    const character = code === undefined ? '' : String.fromCodePoint(code)
    this.#at += character.length
    return character
  }
}
