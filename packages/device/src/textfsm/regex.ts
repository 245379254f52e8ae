import {
  type CharacterFlags,
  expandClassEscape,
  readEscapedCharacter,
  translateClass,
  translateLiteral,
  translateWordBoundary,
} from './characters.ts'
import { flattenRepetition } from './flattened.ts'
import { RepeatingRegExp, type Repetition } from './repetition.ts'
import { InvalidPattern, PatternScanner } from './source.ts'

/**
 * Translates Python regular expressions to JavaScript. The input is a single line, so `(?m)` and `(?s)` have
 * no effect.
 *
 * One difference remains: a backreference to an unmatched group matches the empty string, whereas in Python
 * it fails.
 */

interface Flags extends CharacterFlags {
  /** `(?x)`: whitespace and comments are ignored. */
  readonly verbose: boolean
}

const NO_FLAGS: Flags = { ignoreCase: false, ascii: false, verbose: false }
const FLAG_NAMES = ['ignoreCase', 'ascii', 'verbose'] as const
const FLAG_BY_LETTER: Readonly<Record<string, keyof Flags>> = { i: 'ignoreCase', a: 'ascii', x: 'verbose' }
const QUANTIFIER = /[*+?]|\{(?!\})(\d*)(,?)(\d*)\}/y
/** Maps a quantifier that allows zero occurrences to the one that requires at least one. */
const NON_EMPTY_QUANTIFIER: Readonly<Record<string, string>> = { '?': '', '*': '+' }
/** Matches the start of a capturing group. Literal parentheses are already translated to `\u{28}`. */
const CAPTURING_GROUP = /\((?!\?(?:[:=!]|<[=!]))/
const UNSUPPORTED_GROUP_MESSAGES: Readonly<Record<string, string>> = {
  '>': 'atomic groups (?>…) are not supported',
  '(': 'conditions (?(…)…) are not supported',
  '<': 'a named group is written (?P<name>…)',
}

/**
 * Compiles a Python pattern that matches at the start of a text, like `re.match`. Set `lastIndex` to 0 before
 * each match.
 *
 * @throws {@link InvalidPattern} if the pattern is invalid, or uses syntax that JavaScript lacks: possessive
 *   quantifiers, atomic groups or conditionals.
 */
export function toRegExp(pattern: string, flags: Partial<Flags> = {}): RegExp {
  const { source, repetitions } = translate(pattern, { ...NO_FLAGS, ...flags })
  try {
    return repetitions.length > 0 ? new RepeatingRegExp(source, 'uy', repetitions) : new RegExp(source, 'uy')
  } catch (error) {
    throw new InvalidPattern(String(error).replace(/^.*: /s, ''))
  }
}

/**
 * Translates a pattern. An inline flag such as `(?i)` applies to the whole pattern wherever it occurs, so it
 * causes a second pass.
 */
function translate(pattern: string, flags: Flags): { source: string; repetitions: readonly Repetition[] } {
  const translation = new Translation(pattern, flags)
  const source = translation.translateAll()
  const { globalFlags: found, repetitions } = translation
  return FLAG_NAMES.every((name) => found[name] === flags[name])
    ? { source, repetitions }
    : translate(pattern, found)
}

class Translation {
  /** The flags of the whole pattern. */
  globalFlags: Flags
  readonly repetitions: Repetition[] = []
  readonly #source: PatternScanner
  readonly #names = new Set<string>()
  #groups = 0

  constructor(pattern: string, flags: Flags) {
    this.#source = new PatternScanner(pattern)
    this.globalFlags = flags
  }

  translateAll(): string {
    const translated = this.#readSequence(this.globalFlags)
    if (!this.#source.isAtEnd) throw new InvalidPattern('a ) has no (')
    return translated
  }

  #readSequence(flags: Flags): string {
    let translated = ''
    for (;;) {
      this.#skipBlank(flags)
      if (this.#source.isAtEnd || this.#source.isNext(')')) return translated
      const atom = this.#readAtom(flags)
      this.#skipBlank(flags)
      translated += this.#applyQuantifier(atom)
    }
  }

  #skipBlank({ verbose }: Flags): void {
    if (verbose) this.#source.match(/(?:\s|#.*)*/y)
  }

  #applyQuantifier(atom: string): string {
    const found = this.#source.match(QUANTIFIER)
    if (!found) return atom
    if (/^[|^$]?$/.test(atom)) throw new InvalidPattern(`there is nothing before ${found[0]} to repeat`)
    if (this.#source.consume('+'))
      throw new InvalidPattern(`possessive quantifiers such as ${found[0]}+ are not supported`)
    const [all, least, comma, most] = found
    const times = least === undefined ? all : `{${least || 0}${comma}${most}}`
    const lazy = this.#source.consume('?') ? '?' : ''
    const flat = this.#hasBackreferences || lazy || !/^[*+]$/.test(times) ? null : flattenRepetition(atom)
    if (flat !== null) return `(${atom.startsWith('(?:') ? '?:' : ''}${flat}${times === '*' ? '|' : ''})`
    const whole = quantify(atom, times, lazy)
    return times !== '?' && this.#canTrackGroups(atom) ? this.#trackGroups(atom, whole) : whole
  }

  /**
   * Returns whether the named groups of a repeated atom can keep their matches from earlier repetitions (see
   * `repetition.ts`). That requires matching the atom on its own, and wrapping it in an extra group. Both
   * would break backreferences.
   */
  #canTrackGroups(atom: string): boolean {
    return /\(\?<[^=!$]/.test(atom) && !this.#hasBackreferences
  }

  /** Whether the pattern has backreferences. */
  get #hasBackreferences(): boolean {
    return /\\[1-9]|\(\?P=/.test(this.#source.text)
  }

  #trackGroups(atom: string, whole: string): string {
    const index = this.repetitions.push(new RegExp(atom, 'uy')) - 1
    return `(?<$${index}>${whole})`
  }

  #readAtom(flags: Flags): string {
    const character = this.#source.next()
    if (character === '(') return this.#readGroup(flags)
    if (character === '[') return translateClass(this.#source, flags)
    if (character === '\\') return this.#readEscape(flags)
    if (character === '.') return String.raw`[^\n]`
    if ('|^$'.includes(character)) return character
    if ('*+?'.includes(character)) throw new InvalidPattern(`there is nothing before ${character} to repeat`)
    return translateLiteral(character, flags)
  }

  #readEscape(flags: Flags): string {
    const border = this.#source.match(/[AZbB]/y)?.[0]
    if (border === 'A') return '^'
    if (border === 'Z') return '$'
    if (border === 'b' || border === 'B') return translateWordBoundary(border, flags)
    const letter = this.#source.match(/[dswDSW]/y)?.[0]
    if (letter) return `[${expandClassEscape(letter, flags)}]`
    const number = this.#source.match(/(?![1-3][0-7]{2})[1-9]\d?/y)?.[0]
    if (number) return this.#translateBackreference(number, Number(number) <= this.#groups, flags)
    return translateLiteral(readEscapedCharacter(this.#source), flags)
  }

  #translateBackreference(to: string, isKnown: boolean, { ignoreCase }: Flags): string {
    if (!isKnown) throw new InvalidPattern(`there is no group ${to} to refer to`)
    if (ignoreCase) throw new InvalidPattern('references to groups are not supported with (?i)')
    return /^\d/.test(to) ? `(?:\\${to})` : `\\k<${to}>`
  }

  #readGroup(flags: Flags): string {
    if (!this.#source.consume('?')) return this.#readGroupBody('(', flags, true)
    const around = this.#source.match(/:|=|!|<=|<!/y)?.[0]
    if (around) return this.#readGroupBody(`(?${around}`, flags)
    if (this.#source.match(/#[^)]*\)/y)) return ''
    const name = this.#source.match(/P<([\p{L}_][\p{L}\p{N}_]*)>/uy)?.[1]
    if (name) return this.#readGroupBody(`(?<${this.#registerName(name)}>`, flags, true)
    const other = this.#source.match(/P=([^)]*)\)/y)?.[1]
    if (other) return this.#translateBackreference(other, this.#names.has(other), flags)
    return this.#readFlags(flags)
  }

  #readGroupBody(start: string, flags: Flags, captures = false): string {
    if (captures) this.#groups++
    const content = this.#readSequence(flags)
    if (!this.#source.consume(')')) throw new InvalidPattern('a ( has no )')
    return `${start}${content})`
  }

  #registerName(name: string): string {
    if (this.#names.has(name)) throw new InvalidPattern(`there are two groups named ${name}`)
    this.#names.add(name)
    return name
  }

  /** Reads the flags in `(?i)`, `(?i:…)` or `(?-i:…)`. */
  #readFlags(flags: Flags): string {
    const [, on = '', off = '', end] = this.#source.match(/([aimsux]*)(?:-([imsx]+))?([:)])/y) ?? []
    const isWrong = !end || (off && end === ')')
    if (isWrong)
      throw new InvalidPattern(
        UNSUPPORTED_GROUP_MESSAGES[this.#source.next()] ?? 'a group that begins with (? is unknown',
      )
    const changes = { ...toFlags(on, true), ...toFlags(off, false) }
    if (end === ':') return this.#readGroupBody('(?:', { ...flags, ...changes })
    this.globalFlags = { ...this.globalFlags, ...changes }
    return ''
  }
}

function toFlags(letters: string, value: boolean): Partial<Flags> {
  const names = [...letters].map((letter) => FLAG_BY_LETTER[letter]).filter((name) => name !== undefined)
  return Object.fromEntries(names.map((name) => [name, value]))
}

/**
 * Applies a quantifier. An optional atom with groups becomes an alternation, such as `(?:(a*)|)` for `(a*)?`.
 * Python sets a group that matches the empty string to '', whereas a JavaScript quantifier would leave it
 * undefined.
 */
function quantify(atom: string, times: string, lazy: string): string {
  const present = NON_EMPTY_QUANTIFIER[times] ?? times.replace(/^\{0,(?!0*\})/, '{1,')
  if (present !== times && CAPTURING_GROUP.test(atom)) {
    const some = `${atom}${present}${present && lazy}`
    return lazy ? `(?:|${some})` : `(?:${some}|)`
  }
  return `${/^\(\?(?:[=!]|<[=!])/.test(atom) ? `(?:${atom})` : atom}${times}${lazy}`
}
