import type { Source } from './source.ts'

/** A line of a configuration, with the lines that are indented below it. */
export interface Statement {
  /** For patterns: without indentation, and with single spaces outside descriptions and quotes. */
  readonly line: string
  /** For the device: as it was written. */
  readonly written: string
  /** Equal for statements that mean the same, whatever is below them. */
  readonly key: string
  /** The further lines of a text that starts in `line`. */
  readonly text: readonly string[]
  readonly source: Source
  /** If it is one of a range of numbers: what stands between the first and the last of them, and before them. */
  readonly range?: { readonly separator: string; readonly prefix: string }
  children: Statement[]
  /** It has lines below it, or an `exit` behind it. */
  isBlock: boolean
}

/** The same statement with another line. */
export function reworded(statement: Statement, line: string): Statement {
  return { ...statement, line, written: line, key: line }
}

/** Statements by what `groupOf` returns for them, in their order; those with null are left out. */
export function grouped(
  statements: readonly Statement[],
  groupOf: (each: Statement) => string | null,
): Map<string, Statement[]> {
  const groups = new Map<string, Statement[]>()
  for (const each of statements) {
    const name = groupOf(each)
    if (name === null) continue
    const group = groups.get(name) ?? []
    group.push(each)
    groups.set(name, group)
  }
  return groups
}

/** The statements that `others` do not have. */
export function without(some: readonly Statement[], others: readonly Statement[]): Statement[] {
  const known = new Set(others.map(({ key }) => key))
  return some.filter(({ key }) => !known.has(key))
}

/** Beginnings of lines, in whole words. */
export class Beginnings {
  readonly #all: ReadonlySet<string>
  readonly #longest: number
  readonly #outer: Beginnings | undefined

  /** @param outer those of the enclosing block, which count, too */
  constructor(all: Iterable<string>, outer?: Beginnings) {
    this.#all = new Set(all)
    this.#longest = [...this.#all].reduce((most, { length }) => Math.max(most, length), 0)
    this.#outer = outer
  }

  /** Those that a longer line begins with. */
  of(line: string): string[] {
    const found = this.#outer?.of(line) ?? []
    for (let end = line.indexOf(' '); end > 0 && end <= this.#longest; end = line.indexOf(' ', end + 1))
      if (this.#all.has(line.slice(0, end))) found.push(line.slice(0, end))
    return found
  }
}
