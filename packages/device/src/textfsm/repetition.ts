/**
 * The pattern for one iteration of a repeated group, such as `(?:(a)|b)` in `(?:(a)|b)+`. The enclosing
 * expression captures the text of all iterations in a group named `$0`, `$1` and so on.
 */
export type Repetition = RegExp

/**
 * A regular expression whose groups keep their matches from earlier repetitions, as in Python. `(?:(a)|b)+`
 * captures `a` in `ab`, which plain JavaScript would discard.
 */
export class RepeatingRegExp extends RegExp {
  readonly #repetitions: readonly Repetition[]

  constructor(source: string, flags: string, repetitions: readonly Repetition[]) {
    super(source, flags)
    this.#repetitions = repetitions
  }

  override exec(text: string): RegExpExecArray | null {
    const found = super.exec(text)
    const groups: Record<string, string | undefined> = found?.groups ?? {}
    for (const [index, repeated] of this.#repetitions.entries()) {
      const whole = groups[`$${index}`] ?? ''
      delete groups[`$${index}`]
      for (const [name, value] of findLastMatches(repeated, whole)) groups[name] ??= value
    }
    return found
  }
}

/** Matches `repeated` repeatedly across `text`, and returns the last match of each named group. */
function findLastMatches(repeated: Repetition, text: string): Map<string, string> {
  const last = new Map<string, string>()
  for (let end = 0; end < text.length; end = repeated.lastIndex) {
    repeated.lastIndex = end
    const groups = repeated.exec(text)?.groups
    if (!groups || repeated.lastIndex === end) return last
    for (const [name, value] of Object.entries(groups))
      if (value !== undefined && !name.startsWith('$')) last.set(name, value)
  }
  return last
}
