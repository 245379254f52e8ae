import {
  type CharacterFlags,
  characterClass,
  classOf,
  escapedCharacter,
  literal,
  wordBorder,
} from './characters.ts'
import { flattened } from './flattened.ts'
import { RepeatingRegExp, type Repetition } from './repetition.ts'
import { InvalidPattern, Source } from './source.ts'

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

const NONE: Flags = { ignoreCase: false, ascii: false, verbose: false }
const KEYS = ['ignoreCase', 'ascii', 'verbose'] as const
const BY_LETTER: Readonly<Record<string, keyof Flags>> = { i: 'ignoreCase', a: 'ascii', x: 'verbose' }
const QUANTIFIER = /[*+?]|\{(?!\})(\d*)(,?)(\d*)\}/y
/** Maps an optional quantifier to its equivalent for at least one occurrence. */
const PRESENT: Readonly<Record<string, string>> = { '?': '', '*': '+' }
/** Matches the start of a capturing group. Literal parentheses are already translated to `\u{28}`. */
const CAPTURES = /\((?!\?(?:[:=!]|<[=!]))/
const UNSUPPORTED: Readonly<Record<string, string>> = {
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
  const { source, repetitions } = translate(pattern, { ...NONE, ...flags })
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
  const source = translation.whole()
  const { found, repetitions } = translation
  return KEYS.every((name) => found[name] === flags[name])
    ? { source, repetitions }
    : translate(pattern, found)
}

class Translation {
  /** The flags of the whole pattern. */
  found: Flags
  readonly repetitions: Repetition[] = []
  readonly #source: Source
  readonly #names = new Set<string>()
  #groups = 0

  constructor(pattern: string, flags: Flags) {
    this.#source = new Source(pattern)
    this.found = flags
  }

  whole(): string {
    const translated = this.#sequence(this.found)
    if (!this.#source.isAtEnd) throw new InvalidPattern('a ) has no (')
    return translated
  }

  #sequence(flags: Flags): string {
    let translated = ''
    for (;;) {
      this.#skipBlank(flags)
      if (this.#source.isAtEnd || this.#source.sees(')')) return translated
      const atom = this.#atom(flags)
      this.#skipBlank(flags)
      translated += this.#quantified(atom)
    }
  }

  #skipBlank({ verbose }: Flags): void {
    if (verbose) this.#source.match(/(?:\s|#.*)*/y)
  }

  #quantified(atom: string): string {
    const found = this.#source.match(QUANTIFIER)
    if (!found) return atom
    if (/^[|^$]?$/.test(atom)) throw new InvalidPattern(`there is nothing before ${found[0]} to repeat`)
    if (this.#source.takes('+'))
      throw new InvalidPattern(`possessive quantifiers such as ${found[0]}+ are not supported`)
    const [all, least, comma, most] = found
    const times = least === undefined ? all : `{${least || 0}${comma}${most}}`
    const lazy = this.#source.takes('?') ? '?' : ''
    const flat = this.#isNumbered || lazy || !/^[*+]$/.test(times) ? null : flattened(atom)
    if (flat !== null) return `(${atom.startsWith('(?:') ? '?:' : ''}${flat}${times === '*' ? '|' : ''})`
    const whole = repeated(atom, times, lazy)
    return times !== '?' && this.#canRemember(atom) ? this.#remembered(atom, whole) : whole
  }

  /**
   * Returns whether an atom has named groups and can be matched on its own. That is impossible in a pattern
   * with backreferences, where an added group would also change the numbering.
   */
  #canRemember(atom: string): boolean {
    return /\(\?<[^=!$]/.test(atom) && !this.#isNumbered
  }

  /** Whether the pattern has backreferences. */
  get #isNumbered(): boolean {
    return /\\[1-9]|\(\?P=/.test(this.#source.text)
  }

  #remembered(atom: string, whole: string): string {
    const index = this.repetitions.push(new RegExp(atom, 'uy')) - 1
    return `(?<$${index}>${whole})`
  }

  #atom(flags: Flags): string {
    const character = this.#source.next()
    if (character === '(') return this.#group(flags)
    if (character === '[') return characterClass(this.#source, flags)
    if (character === '\\') return this.#escape(flags)
    if (character === '.') return String.raw`[^\n]`
    if ('|^$'.includes(character)) return character
    if ('*+?'.includes(character)) throw new InvalidPattern(`there is nothing before ${character} to repeat`)
    return literal(character, flags)
  }

  #escape(flags: Flags): string {
    const border = this.#source.match(/[AZbB]/y)?.[0]
    if (border === 'A') return '^'
    if (border === 'Z') return '$'
    if (border === 'b' || border === 'B') return wordBorder(border, flags)
    const letter = this.#source.match(/[dswDSW]/y)?.[0]
    if (letter) return `[${classOf(letter, flags)}]`
    const number = this.#source.match(/(?![1-3][0-7]{2})[1-9]\d?/y)?.[0]
    if (number) return this.#reference(number, Number(number) <= this.#groups, flags)
    return literal(escapedCharacter(this.#source), flags)
  }

  #reference(to: string, isKnown: boolean, { ignoreCase }: Flags): string {
    if (!isKnown) throw new InvalidPattern(`there is no group ${to} to refer to`)
    if (ignoreCase) throw new InvalidPattern('references to groups are not supported with (?i)')
    return /^\d/.test(to) ? `(?:\\${to})` : `\\k<${to}>`
  }

  #group(flags: Flags): string {
    if (!this.#source.takes('?')) return this.#rest('(', flags, true)
    const around = this.#source.match(/:|=|!|<=|<!/y)?.[0]
    if (around) return this.#rest(`(?${around}`, flags)
    if (this.#source.match(/#[^)]*\)/y)) return ''
    const name = this.#source.match(/P<([\p{L}_][\p{L}\p{N}_]*)>/uy)?.[1]
    if (name) return this.#rest(`(?<${this.#added(name)}>`, flags, true)
    const other = this.#source.match(/P=([^)]*)\)/y)?.[1]
    if (other) return this.#reference(other, this.#names.has(other), flags)
    return this.#flagged(flags)
  }

  #rest(start: string, flags: Flags, captures = false): string {
    if (captures) this.#groups++
    const content = this.#sequence(flags)
    if (!this.#source.takes(')')) throw new InvalidPattern('a ( has no )')
    return `${start}${content})`
  }

  #added(name: string): string {
    if (this.#names.has(name)) throw new InvalidPattern(`there are two groups named ${name}`)
    this.#names.add(name)
    return name
  }

  /** Reads the flags in `(?i)`, `(?i:…)` or `(?-i:…)`. */
  #flagged(flags: Flags): string {
    const [, on = '', off = '', end] = this.#source.match(/([aimsux]*)(?:-([imsx]+))?([:)])/y) ?? []
    const isWrong = !end || (off && end === ')')
    if (isWrong)
      throw new InvalidPattern(UNSUPPORTED[this.#source.next()] ?? 'a group that begins with (? is unknown')
    const changes = { ...valuesOf(on, true), ...valuesOf(off, false) }
    if (end === ':') return this.#rest('(?:', { ...flags, ...changes })
    this.found = { ...this.found, ...changes }
    return ''
  }
}

function valuesOf(letters: string, value: boolean): Partial<Flags> {
  const names = [...letters].map((letter) => BY_LETTER[letter]).filter((name) => name !== undefined)
  return Object.fromEntries(names.map((name) => [name, value]))
}

/**
 * Applies a quantifier. An optional atom with groups becomes an alternation, because Python sets a group that
 * matches nothing to '', whereas JavaScript skips empty repetitions.
 */
function repeated(atom: string, times: string, lazy: string): string {
  const present = PRESENT[times] ?? times.replace(/^\{0,(?!0*\})/, '{1,')
  if (present !== times && CAPTURES.test(atom)) {
    const some = `${atom}${present}${present && lazy}`
    return lazy ? `(?:|${some})` : `(?:${some}|)`
  }
  return `${/^\(\?(?:[=!]|<[=!])/.test(atom) ? `(?:${atom})` : atom}${times}${lazy}`
}
