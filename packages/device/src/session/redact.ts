import { escapeRegExp } from '../common/text.ts'

/** The number of characters of a secret that are matched. More would make the pattern too large. */
const MAX_SECRET_LENGTH = 256
/** Matches a line wrap, which a terminal may insert even inside a secret. */
const LINE_WRAP = String.raw`(?:(?:[ \t]*[\r\n]|\x08|\x1b\[[0-?]*[@-~])+[ \t]*)?`
const PARTIAL_LINE_WRAP = String.raw`[ \t]*(?:\x1b(?:\[[0-?]*)?)?`
const LINE_WRAPS = new RegExp(`${PARTIAL_LINE_WRAP}$|${LINE_WRAP}`, 'g')
/**
 * A partial secret at the end of the text is hidden if it has at least this many characters, not counting
 * line wraps.
 */
const MIN_PARTIAL_LENGTH = 4

interface Patterns {
  /** Matches the whole secret: literal, percent-encoded, backslash-escaped, or wrapped over several lines. */
  readonly whole: string
  /** Matches the start of the secret at the end of a text. */
  readonly begun: string
}

/** Hides secrets in what a device has printed. */
export class Redactor {
  readonly #secrets = new Map<string, string>()
  #patterns: { names: readonly string[]; whole: RegExp; begun: RegExp } | null = null

  /** Registers a secret, which is shown as `<name>` from now on. */
  add(text: string, name: string): void {
    if (text === '' || this.#secrets.get(text) === `<${name}>`) return
    this.#secrets.set(text, `<${name}>`)
    this.#patterns = null
  }

  hide(text: string): string {
    return this.#secrets.size === 0 ? text : this.#replace(text, 'whole')
  }

  /**
   * Returns the index of a possible partial secret at the end of a text, or the text's length if there is
   * none.
   */
  findPartialSecret(text: string): number {
    if (this.#secrets.size === 0) return text.length
    const { whole, begun } = this.#compile()
    const start = Math.max(0, text.length - 4 * MAX_SECRET_LENGTH)
    const at = text.slice(start).search(begun)
    if (at < 0) return text.length
    const around = text
      .matchAll(whole)
      .find(({ index, 0: found }) => index <= start + at && index + found.length > start + at)
    return around?.index ?? start + at
  }

  /** Like `hide`, but also hides a partial secret at the end. Use it when no more text follows. */
  hideAll(text: string): string {
    return this.#secrets.size === 0 ? text : this.#replace(this.hide(text), 'begun')
  }

  #replace(text: string, which: 'whole' | 'begun'): string {
    const { names, [which]: pattern } = this.#compile()
    return text.replace(pattern, (found, ...groups: unknown[]) => {
      if (which === 'begun' && found.replace(LINE_WRAPS, '').length < MIN_PARTIAL_LENGTH) return found
      return names[groups.findIndex((group) => group !== undefined)] ?? found
    })
  }

  #compile(): { names: readonly string[]; whole: RegExp; begun: RegExp } {
    if (this.#patterns !== null) return this.#patterns
    // Longest first, because the first matching alternative wins
    const longestFirst = [...this.#secrets].sort(([one], [other]) => other.length - one.length)
    const all = longestFirst.map(([text]) => buildPatterns(text))
    this.#patterns = {
      names: longestFirst.map(([, name]) => name),
      whole: new RegExp(all.map(({ whole }) => `(${whole})`).join('|'), 'g'),
      begun: new RegExp(all.map(({ begun }) => `(${begun})`).join('|')),
    }
    return this.#patterns
  }
}

function buildPatterns(secret: string): Patterns {
  const letters = [...secret].slice(0, MAX_SECRET_LENGTH)
  return {
    whole: letters.map(characterPattern).join(LINE_WRAP),
    begun: letters.reduceRight(
      (rest, letter, index) =>
        `(?:${characterPattern(letter)}${LINE_WRAP}${rest}|${partialCharacterPattern(letter, index === 0 ? 1 : 0)}$)`,
      '(?!)',
    ),
  }
}

/** Returns a pattern for a character in literal, escaped or percent-encoded form. */
function characterPattern(letter: string): string {
  const more = letter === ' ' ? '|\\+' : ''
  return `(?:\\\\?${escapeRegExp(letter)}|${anyCase(percentEncode(letter))}${more})`
}

/**
 * Returns a pattern for an incomplete encoded form of `letter`: a lone backslash, or the start of its
 * percent-encoding. `length` is the minimum length of a match. With 0, the pattern also matches the
 * empty string or an incomplete line wrap.
 */
function partialCharacterPattern(letter: string, length: 0 | 1): string {
  const encoded = percentEncode(letter)
  const parts = Array.from({ length: encoded.length - 1 }, (_, end) => anyCase(encoded.slice(0, end + 1)))
  return `(?:${['\\\\', ...parts, ...(length === 0 ? [PARTIAL_LINE_WRAP] : [])].join('|')})`
}

function percentEncode(letter: string): string {
  return [...Buffer.from(letter)].map((byte) => `%${byte.toString(16).padStart(2, '0')}`).join('')
}

function anyCase(text: string): string {
  return text.replace(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`)
}

/** Hides secrets in streamed text, even if a secret spans two chunks. */
export class StreamRedactor {
  readonly #redactor: Redactor
  #rest = ''

  constructor(redactor: Redactor) {
    this.#redactor = redactor
  }

  /** Returns the text that is safe to show. A possible partial secret at the end is held back. */
  push(text: string): string {
    const all = this.#rest + text
    const end = this.#redactor.findPartialSecret(all)
    this.#rest = all.slice(end)
    return this.#redactor.hide(all.slice(0, end))
  }

  /** Returns the text that was held back, with any partial secret hidden. */
  flush(): string {
    if (this.#rest === '') return ''
    const rest = this.#redactor.hideAll(this.#rest)
    this.#rest = ''
    return rest
  }
}
