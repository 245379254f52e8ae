import { InvalidPattern, type PatternScanner } from './source.ts'

/**
 * Translates the characters, escapes and classes of Python regular expressions to JavaScript with the flag
 * `u`. As in Python, letters, digits and spaces are Unicode by default, and ASCII with `(?a)`.
 *
 * The flag `v` would allow nested classes, but it is not used, because V8 11.3 matches `(?:[^ ]+ ){2}`
 * incorrectly with it.
 */

/** The inline flags that change which characters match: `(?i)` ignore case, `(?a)` ASCII. */
export interface CharacterFlags {
  readonly ignoreCase: boolean
  readonly ascii: boolean
}

/** The expansion of each class escape, for use between `[` and `]`. */
const UNICODE_CLASSES: Readonly<Record<string, string>> = {
  d: String.raw`\p{Nd}`,
  D: String.raw`\P{Nd}`,
  s: String.raw`\t-\r\x1c-\x20\x85\xa0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000`,
  S: String.raw`\0-\x08\x0e-\x1b\x21-\x84\x86-\x9f\xa1-\u167f\u1681-\u1fff\u200b-\u2027\u202a-\u202e\u2030-\u205e\u2060-\u2fff\u3001-\u{10ffff}`,
  w: String.raw`\p{L}\p{N}_`,
  W: String.raw`\p{M}\p{S}\p{Z}\p{C}\p{Pd}\p{Ps}\p{Pe}\p{Pi}\p{Pf}\p{Po}\u203f\u2040\u2054\ufe33\ufe34\ufe4d-\ufe4f\uff3f`,
}
const ASCII_CLASSES: Readonly<Record<string, string>> = {
  d: '0-9',
  D: String.raw`\0-\x2f\x3a-\u{10ffff}`,
  s: String.raw`\t-\r\x20`,
  S: String.raw`\0-\x08\x0e-\x1f\x21-\u{10ffff}`,
  w: '0-9A-Za-z_',
  W: String.raw`\0-\x2f\x3a-\x40\x5b-\x5e\x60\x7b-\u{10ffff}`,
}
const CONTROL_ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
}
const HEXADECIMAL = /x([\da-fA-F]{2})|u([\da-fA-F]{4})|U([\da-fA-F]{8})/y
const OCTAL = /0[0-7]{0,2}|[1-3][0-7]{2}/y
/**
 * The highest code point that is checked for case variants. Devices do not print the cased letters above it.
 */
const MAX_CASED_CODE_POINT = 0x24ff

/**
 * Returns the expansion of an escape such as `\d`, for use between `[` and `]`, or null if it is not a class
 * escape.
 */
export function expandClassEscape(letter: string, { ascii }: CharacterFlags): string | null {
  return (ascii ? ASCII_CLASSES : UNICODE_CLASSES)[letter] ?? null
}

/** Translates the word boundary `\b`, or its negation `\B`. */
export function translateWordBoundary(letter: 'b' | 'B', flags: CharacterFlags): string {
  const word = `[${expandClassEscape('w', flags)}]`
  const [first, second] = letter === 'b' ? ['!', '='] : ['=', '!']
  return `(?:(?<=${word})(?${first}${word})|(?<!${word})(?${second}${word}))`
}

/** Translates a literal character. */
export function translateLiteral(character: string, flags: CharacterFlags): string {
  const variants = toClassMembers(character, flags)
  return variants === escapeCharacter(character) ? variants : `[${variants}]`
}

function toClassMembers(character: string, { ignoreCase }: CharacterFlags): string {
  return (ignoreCase ? caseVariants(character) : [character]).map(escapeCharacter).join('')
}

/**
 * Reads the escape after a backslash, and returns the character that it stands for.
 *
 * @throws {@link InvalidPattern} for an unknown escape.
 */
export function readEscapedCharacter(source: PatternScanner): string {
  const hexadecimal = source.match(HEXADECIMAL)
  if (hexadecimal) return fromCode(Number.parseInt(hexadecimal.slice(1).join(''), 16))
  const octal = source.match(OCTAL)
  if (octal) return fromCode(Number.parseInt(octal[0], 8))
  const character = source.next()
  if (character === '') throw new InvalidPattern('it ends with a backslash')
  if (/[^\da-z]/i.test(character)) return character
  return CONTROL_ESCAPES[character] ?? throwUnknownEscape(character)
}

/**
 * Translates a character class whose `[` has already been read.
 *
 * @throws {@link InvalidPattern} if the class is not closed, or a range is invalid.
 */
export function translateClass(source: PatternScanner, flags: CharacterFlags): string {
  let members = source.consume('^') ? '^' : ''
  for (let isFirst = true; isFirst || !source.consume(']'); isFirst = false) {
    if (source.isAtEnd) throw new InvalidPattern('a [ has no ]')
    members += translateMember(source, flags)
  }
  return `[${members}]`
}

function translateMember(source: PatternScanner, flags: CharacterFlags): string {
  const from = readClassCharacter(source, flags)
  if (!source.isNext('-') || source.isNext('-]'))
    return from.isClass ? from.text : toClassMembers(from.text, flags)
  source.consume('-')
  if (source.isAtEnd) throw new InvalidPattern('a [ has no ]')
  const to = readClassCharacter(source, flags)
  const first = from.text.codePointAt(0) ?? 0
  const last = to.text.codePointAt(0) ?? 0
  if (from.isClass || to.isClass || first > last) throw new InvalidPattern('a range in [ ] is invalid')
  const others = flags.ignoreCase ? findCaseVariantsOutside(first, last) : []
  return `${escapeCharacter(from.text)}-${escapeCharacter(to.text)}${others.map(escapeCharacter).join('')}`
}

function readClassCharacter(
  source: PatternScanner,
  flags: CharacterFlags,
): { text: string; isClass: boolean } {
  if (!source.consume('\\')) return { text: source.next(), isClass: false }
  const letter = source.match(/[dswDSW]/y)?.[0]
  const text = letter && expandClassEscape(letter, flags)
  return text ? { text, isClass: true } : { text: readEscapedCharacter(source), isClass: false }
}

/** Returns the case variants of a range's letters that lie outside the range. */
function findCaseVariantsOutside(first: number, last: number): string[] {
  const others = new Set<string>()
  for (let code = first; code <= Math.min(last, MAX_CASED_CODE_POINT); code++)
    for (const variant of caseVariants(String.fromCodePoint(code))) {
      const other = variant.codePointAt(0) ?? 0
      if (other < first || other > last) others.add(variant)
    }
  return [...others]
}

function caseVariants(character: string): string[] {
  const variants = [character, character.toLowerCase(), character.toUpperCase()]
  return [...new Set(variants)].filter((variant) => [...variant].length === 1)
}

function escapeCharacter(character: string): string {
  if (/[\p{L}\p{N}_ ]/u.test(character)) return character
  return `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`
}

function fromCode(code: number): string {
  if (code > 0x10ffff) throw new InvalidPattern('an escape is not a valid Unicode character')
  return String.fromCodePoint(code)
}

function throwUnknownEscape(letter: string): never {
  throw new InvalidPattern(`\\${letter} is not supported`)
}
