import { type Edit, wrapInBlock } from './edits.ts'
import { type Dialect, findFirstMatch } from './grammar.ts'
import { moveAfterResets, type Pairs, pairOrderedBlock, pairStatements } from './pairs.ts'
import { findRemovedOwners, findReplaced } from './replacements.ts'
import { checkText } from './source.ts'
import { PrefixSet, type Statement, subtract } from './statement.ts'

/**
 * The edits for one block. Removals are sent first, in reverse order, because later statements may refer to
 * earlier ones.
 */
export interface Change {
  readonly remove: readonly Edit[]
  readonly add: readonly Edit[]
}

type Statements = readonly Statement[]

const NO_CHANGE: Change = { remove: [], add: [] }

/** Compares two configurations block by block. */
export class Comparison {
  readonly #dialect: Dialect

  constructor(dialect: Dialect) {
    this.#dialect = dialect
  }

  /**
   * Returns the edits that turn the running statements of a block into the wanted ones.
   *
   * @param block the line that opens the block, or null at the top level
   * @param outer the prefixes of lines that need no removal here, because a removal in an enclosing block
   *   already deletes them
   */
  compare(all: Statements, wanted: Statements, block: string | null = null, outer?: PrefixSet): Change {
    if (all.length === 0 && wanted.length === 0) return NO_CHANGE
    const dialect = this.#dialect
    const { implied, keepsOptions, ordered } = dialect.grammar

    const surviving = this.#omitDeleted(all, outer)
    const owners = this.#findRemovedOwners(surviving, wanted)
    const deletedPrefixes = owners.size === 0 ? outer : new PrefixSet(owners.keys(), outer)
    const running = this.#omitDeleted(surviving, deletedPrefixes).filter(({ line }) => !owners.has(line))

    // Pair running statements with wanted ones, and compare the children of each pair
    const pair = block !== null && findFirstMatch(block, ordered) !== null ? pairOrderedBlock : pairStatements
    const pairs: Pairs = new Map(
      [...pair(running, wanted, dialect.grammar)].filter(([from, to]) => !this.#mustRebuild(from, to)),
    )
    const changes = new Map(
      [...pairs].map(([from, to]) => [
        to,
        this.compare(from.children, to.children, from.line, deletedPrefixes),
      ]),
    )

    const added = wanted.filter((each) => !changes.has(each))
    const replaced = findReplaced(
      running.filter((each) => !pairs.has(each)),
      added,
      dialect,
    )
    const remove = this.#deduplicate([
      ...running.toReversed().flatMap((each) => {
        const to = pairs.get(each)
        if (to) return wrapInBlock(each, changes.get(to)?.remove ?? [])
        return replaced.has(each) ? [] : this.#buildRemovals(each, deletedPrefixes)
      }),
      ...[...owners].reverse().map(([name, statement]) => ({ line: this.#negate(name), statement })),
    ])

    // `no ip http server` can be both a removal and a wanted line, so send it only once
    const sent = new Set(remove.flatMap(({ line, inside }) => (inside ? [] : [line])))
    const withOptions = new Set([...replaced].map(({ line }) => findFirstMatch(line, keepsOptions)))
    const add = moveAfterResets(wanted, dialect.grammar).flatMap((each) => {
      const change = changes.get(each)
      if (change) return wrapInBlock(each, change.add)
      const isDone =
        (sent.has(each.line) && !each.isBlock && !this.#mayBeReset(each)) ||
        (all.length > 0 && findFirstMatch(each.line, implied) !== null)
      if (isDone) return []
      const reset: Edit[] = withOptions.has(each.line)
        ? [{ line: this.#negate(each.line), statement: each, isPinned: true }]
        : []
      return [...reset, this.#buildAddition(each)]
    })
    return { remove, add }
  }

  /**
   * Omits the lines that belong to removed objects, including negated lines. For example, if `neighbor a`
   * is removed, `neighbor a description b` and `no neighbor a activate` are omitted.
   */
  #omitDeleted(statements: Statements, deleted: PrefixSet | undefined): Statements {
    if (!deleted) return statements
    return statements.filter(
      ({ line }) => deleted.prefixesOf(line).length + deleted.prefixesOf(this.#negate(line)).length === 0,
    )
  }

  #findRemovedOwners(running: Statements, wanted: Statements): Map<string, Statement> {
    const removed = new Set(subtract(running, wanted))
    if (removed.size === 0) return new Map()
    const replaced = findReplaced([...removed], subtract(wanted, running), this.#dialect)
    return findRemovedOwners(running, (each) => removed.has(each) && !replaced.has(each), this.#dialect)
  }

  /**
   * Returns whether a block must be removed and recreated, because a line in it cannot be removed on its own
   * or changes the meaning of the others.
   */
  #mustRebuild(from: Statement, to: Statement): boolean {
    const { lasting, basic } = this.#dialect.grammar
    if (
      (from.children.length === 0 && to.children.length === 0) ||
      findFirstMatch(from.line, lasting) !== null
    )
      return false
    const removed = subtract(from.children, to.children)
    const added = subtract(to.children, from.children)
    const replaced = findReplaced(removed, added, this.#dialect)
    return (
      removed.some(
        (each) => !each.isBlock && findFirstMatch(each.line, lasting) !== null && !replaced.has(each),
      ) || [...removed, ...added].some(({ line }) => findFirstMatch(line, basic) !== null)
    )
  }

  /**
   * Returns whether the device may drop this line when another line changes (see `Grammar.resets`). Such a
   * line must be sent again.
   */
  #mayBeReset({ line }: Statement): boolean {
    return this.#dialect.grammar.resets?.some(({ lost }) => lost.test(line)) ?? false
  }

  #buildRemovals(statement: Statement, deletedPrefixes: PrefixSet | undefined): Edit[] {
    const { line, written, children } = statement
    const { implied, lasting, short, together } = this.#dialect.grammar
    if (findFirstMatch(line, implied) !== null) return []
    if (findFirstMatch(line, lasting) !== null)
      return wrapInBlock(statement, this.compare(children, [], line, deletedPrefixes).remove)
    return [
      {
        line: this.#negate(findFirstMatch(line, short) ?? findFirstMatch(line, together) ?? written),
        statement,
      },
    ]
  }

  /** Drops duplicate commands, which arise when one command removes several lines. */
  #deduplicate(edits: readonly Edit[]): Edit[] {
    const seen = new Set<string>()
    return edits.filter(({ line, statement, inside }) => {
      const isWhole = inside !== undefined || line === this.#negate(statement.written)
      return isWhole || (!seen.has(line) && seen.add(line))
    })
  }

  #buildAddition(statement: Statement): Edit {
    const { written: line, text, children, isBlock, source } = statement
    checkText(source)
    if (!isBlock) return { line, statement, text }
    return {
      line,
      statement,
      text,
      inside: moveAfterResets(children, this.#dialect.grammar).map((each) => this.#buildAddition(each)),
    }
  }

  #negate(line: string): string {
    const negate = `${this.#dialect.negate} `
    return line.startsWith(negate) ? line.slice(negate.length).trimStart() : negate + line
  }
}
