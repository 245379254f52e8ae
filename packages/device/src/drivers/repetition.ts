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
export function slowPart({ source }: RegExp): string | null {
  const reader = new Reader(source)
  reader.alternatives()
  return reader.slow
}

class Reader {
  slow: string | null = null
  readonly #source: string
  #at = 0

  constructor(source: string) {
    this.#source = source
  }

  /** Reads the alternatives up to the end of the current group. */
  alternatives(): readonly Part[] {
    const parts: Part[] = []
    do parts.push(this.#sequence())
    while (this.#take(/\|/y) !== null)
    return parts
  }

  #sequence(): Part {
    const start = this.#at
    let repeats = false
    let first: string | null = null
    while (this.#at < this.#source.length && !/[|)]/.test(this.#source[this.#at] ?? '')) {
      const at = this.#at
      const { parts, atom } = this.#atom()
      const isRepeated = this.#isRepeated()
      if (at === start) first = atom
      if (isRepeated && (parts.some((part) => part.repeats) || isAmbiguous(parts)))
        this.slow ??= this.#source.slice(at, this.#at)
      repeats ||= isRepeated || parts.some((part) => part.repeats)
    }
    return { repeats, first }
  }

  #atom(): { parts: readonly Part[]; atom: string | null } {
    if (this.#take(GROUP) === null) return { parts: [], atom: this.#take(ATOM)?.[0] ?? null }
    const parts = this.alternatives()
    this.#take(/\)/y)
    return { parts, atom: null }
  }

  /** Reads a quantifier, and returns whether it allows more than one occurrence. */
  #isRepeated(): boolean {
    const found = this.#take(QUANTIFIER)
    if (found === null || found[0].startsWith('?')) return false
    const [, least, comma, most] = found
    return least === undefined || (comma !== '' && most === '') || Number(most || least) > 1
  }

  #take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at
    const found = pattern.exec(this.#source)
    this.#at += found?.[0].length ?? 0
    return found
  }
}

/** Returns whether two alternatives can begin with the same character. */
function isAmbiguous(parts: readonly Part[]): boolean {
  const firsts = parts.flatMap(({ first }) => (first === null ? [] : [new RegExp(`^(?:${first})$`)]))
  const letters = Array.from({ length: 95 }, (_, index) => String.fromCharCode(32 + index))
  return letters.some((letter) => firsts.filter((each) => each.test(letter)).length > 1)
}
