/**
 * Detects catastrophic backtracking. A nested repetition such as `(a+)+` or `(a|a)*` takes exponential time
 * on a line that almost matches. The device controls the input, so drivers must not contain such patterns.
 */

interface Part {
  /** Whether the part contains a repetition. */
  readonly repeats: boolean
  /** The first atom, if it is a single character or class. */
  readonly first: string | null
}

const ATOM =
  /\\[pP]\{[^}]*\}|\\u\{[^}]*\}|\\k<[^>]*>|\\u[\da-f]{4}|\\x[\da-f]{2}|\\c[a-z]|\\.|\[(?:\\.|[^\]\\])*\]|./isy
const GROUP = /\((?:\?(?:<?[=!]|<[^>]*>|[a-z-]*:))?/y
const QUANTIFIER = /(?:[*+?]|\{(\d+)(,?)(\d*)\})\??/y

/** Returns the part of the pattern that can backtrack catastrophically, or null. */
export function findSlowPart({ source }: RegExp): string | null {
  const reader = new PatternReader(source)
  reader.readAlternatives()
  return reader.slowPart
}

class PatternReader {
  slowPart: string | null = null
  readonly #source: string
  #position = 0

  constructor(source: string) {
    this.#source = source
  }

  /** Reads the alternatives up to the end of the current group. */
  readAlternatives(): readonly Part[] {
    const parts: Part[] = []
    do parts.push(this.#readSequence())
    while (this.#take(/\|/y) !== null)
    return parts
  }

  #readSequence(): Part {
    const start = this.#position
    let repeats = false
    let first: string | null = null
    while (this.#position < this.#source.length && !/[|)]/.test(this.#source[this.#position] ?? '')) {
      const at = this.#position
      const { parts, atom } = this.#readAtom()
      const isRepeated = this.#readRepetition()
      if (at === start) first = atom
      if (isRepeated && (parts.some((part) => part.repeats) || isAmbiguous(parts)))
        this.slowPart ??= this.#source.slice(at, this.#position)
      repeats ||= isRepeated || parts.some((part) => part.repeats)
    }
    return { repeats, first }
  }

  #readAtom(): { parts: readonly Part[]; atom: string | null } {
    if (this.#take(GROUP) === null) return { parts: [], atom: this.#take(ATOM)?.[0] ?? null }
    const parts = this.readAlternatives()
    this.#take(/\)/y)
    return { parts, atom: null }
  }

  /** Reads a quantifier, and returns whether it allows more than one occurrence. */
  #readRepetition(): boolean {
    const found = this.#take(QUANTIFIER)
    if (found === null || found[0].startsWith('?')) return false
    const [, least, comma, most] = found
    return least === undefined || (comma !== '' && most === '') || Number(most || least) > 1
  }

  #take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#position
    const found = pattern.exec(this.#source)
    this.#position += found?.[0].length ?? 0
    return found
  }
}

/** Returns whether two alternatives can begin with the same character. */
function isAmbiguous(parts: readonly Part[]): boolean {
  const firsts = parts.flatMap(({ first }) => (first === null ? [] : [new RegExp(`^(?:${first})$`)]))
  const letters = Array.from({ length: 95 }, (_, index) => String.fromCharCode(32 + index))
  return letters.some((letter) => firsts.filter((each) => each.test(letter)).length > 1)
}
