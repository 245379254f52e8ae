import type { SourceLine } from './source.ts'

/** A line of a configuration, with the lines that are indented below it. */
export interface Statement {
  /** The line that patterns match: no indentation, and single spaces outside descriptions and quotes. */
  readonly line: string
  /** The line as it was written, which is sent to the device. */
  readonly written: string
  /** The comparison key. It is equal for equivalent statements, regardless of their children. */
  readonly key: string
  /** The remaining lines of a multi-line text that starts in `line`. */
  readonly text: readonly string[]
  readonly source: SourceLine
  /**
   * Set if the statement was expanded from a range: the text before the range, and the separator between its
   * bounds.
   */
  readonly range?: { readonly separator: string; readonly prefix: string }
  children: Statement[]
  /** Whether the statement has children, or is followed by `exit`. */
  isBlock: boolean
}

/** Returns a copy of the statement with a different line. */
export function withLine(statement: Statement, line: string): Statement {
  return { ...statement, line, written: line, key: line }
}

/**
 * Groups statements by the result of `groupOf`, keeping their order. Statements that yield null are skipped.
 */
export function groupStatements(
  statements: readonly Statement[],
  groupOf: (each: Statement) => string | null,
): Map<string, Statement[]> {
  const groups = new Map<string, Statement[]>()
  for (const each of statements) {
    const name = groupOf(each)
    if (name !== null) groups.getOrInsert(name, []).push(each)
  }
  return groups
}

/** Returns the statements of `some` that are not in `others`. */
export function subtract(some: readonly Statement[], others: readonly Statement[]): Statement[] {
  const known = new Set(others.map(({ key }) => key))
  return some.filter(({ key }) => !known.has(key))
}

/** A set of line prefixes, each consisting of whole words. */
export class PrefixSet {
  readonly #prefixes: ReadonlySet<string>
  readonly #maxLength: number
  readonly #outer: PrefixSet | undefined

  /** Creates a set of the prefixes in `all`. Lookups also search `outer`, the set of the enclosing block. */
  constructor(all: Iterable<string>, outer?: PrefixSet) {
    this.#prefixes = new Set(all)
    this.#maxLength = [...this.#prefixes].reduce((most, { length }) => Math.max(most, length), 0)
    this.#outer = outer
  }

  /** Returns the members that are proper prefixes of `line`. */
  prefixesOf(line: string): string[] {
    const found = this.#outer?.prefixesOf(line) ?? []
    for (let end = line.indexOf(' '); end > 0 && end <= this.#maxLength; end = line.indexOf(' ', end + 1))
      if (this.#prefixes.has(line.slice(0, end))) found.push(line.slice(0, end))
    return found
  }
}
