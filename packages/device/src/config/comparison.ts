import { type Edit, inBlock } from './edits.ts'
import { type Dialect, matched } from './grammar.ts'
import { afterResets, type Pairs, pairsOf, pairsOfOrdered } from './pairs.ts'
import { ownersOf, replacedOf } from './replacements.ts'
import { checkText } from './source.ts'
import { Beginnings, type Statement, without } from './statement.ts'

/**
 * The edits for one block. Removals are sent first, in reverse order, because later statements may refer to
 * earlier ones.
 */
export interface Change {
  readonly remove: readonly Edit[]
  readonly add: readonly Edit[]
}

type Statements = readonly Statement[]

const NONE: Change = { remove: [], add: [] }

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
   * @param outer the prefixes of lines that a removal in an enclosing block also removes
   */
  of(all: Statements, wanted: Statements, block: string | null = null, outer?: Beginnings): Change {
    if (all.length === 0 && wanted.length === 0) return NONE
    const dialect = this.#dialect
    const { implied, ordered } = dialect.grammar
    const surviving = all.filter(({ line }) => !outer?.of(line).length)
    const owners = this.#owners(surviving, wanted)
    const lost = owners.size === 0 ? outer : new Beginnings(owners.keys(), outer)
    const running = surviving.filter(({ line }) => !lost?.of(line).length)
    const pair = block !== null && matched(block, ordered) !== null ? pairsOfOrdered : pairsOf
    const pairs: Pairs = new Map(
      [...pair(running, wanted, dialect.grammar)].filter(([from, to]) => !this.#isRebuilt(from, to)),
    )
    const changes = new Map(
      [...pairs].map(([from, to]) => [to, this.of(from.children, to.children, from.line, lost)]),
    )
    const added = wanted.filter((each) => !changes.has(each))
    const replaced = replacedOf(
      running.filter((each) => !pairs.has(each)),
      added,
      dialect,
    )
    const remove = this.#once([
      ...running.toReversed().flatMap((each) => {
        const to = pairs.get(each)
        if (to) return inBlock(each, changes.get(to)?.remove ?? [])
        return replaced.has(each) ? [] : this.#removal(each, lost)
      }),
      ...[...owners].reverse().map(([name, statement]) => ({ line: this.#negated(name), statement })),
    ])
    // `no ip http server` can be both a removal and a wanted line, so send it only once
    const sent = new Set(remove.flatMap(({ line, inside }) => (inside ? [] : [line])))
    const add = afterResets(wanted, dialect.grammar).flatMap((each) => {
      const change = changes.get(each)
      if (change) return inBlock(each, change.add)
      const isDone =
        (sent.has(each.line) && !each.isBlock && !this.#isReset(each)) ||
        (all.length > 0 && matched(each.line, implied) !== null)
      return isDone ? [] : [this.#written(each)]
    })
    return { remove, add }
  }

  #owners(running: Statements, wanted: Statements): Map<string, Statement> {
    const removed = new Set(without(running, wanted))
    if (removed.size === 0) return new Map()
    const replaced = replacedOf([...removed], without(wanted, running), this.#dialect)
    return ownersOf(running, (each) => removed.has(each) && !replaced.has(each), this.#dialect)
  }

  /**
   * Returns whether a block must be removed and recreated, because a line in it cannot be removed on its own
   * or changes the meaning of the others.
   */
  #isRebuilt(from: Statement, to: Statement): boolean {
    const { lasting, basic } = this.#dialect.grammar
    if ((from.children.length === 0 && to.children.length === 0) || matched(from.line, lasting) !== null)
      return false
    const [removed, added] = [without(from.children, to.children), without(to.children, from.children)]
    const replaced = replacedOf(removed, added, this.#dialect)
    return (
      removed.some((each) => !each.isBlock && matched(each.line, lasting) !== null && !replaced.has(each)) ||
      [...removed, ...added].some(({ line }) => matched(line, basic) !== null)
    )
  }

  /** Returns whether a later reset might undo this line, so that it must be sent again. */
  #isReset({ line }: Statement): boolean {
    return this.#dialect.grammar.resets?.some(({ lost }) => lost.test(line)) ?? false
  }

  #removal(statement: Statement, lost: Beginnings | undefined): Edit[] {
    const { line, written, children } = statement
    const { implied, lasting, short, together } = this.#dialect.grammar
    if (matched(line, implied) !== null) return []
    if (matched(line, lasting) !== null) return inBlock(statement, this.of(children, [], line, lost).remove)
    return [{ line: this.#negated(matched(line, short) ?? matched(line, together) ?? written), statement }]
  }

  /** Drops duplicate commands, which arise when one command removes several lines. */
  #once(edits: readonly Edit[]): Edit[] {
    const seen = new Set<string>()
    return edits.filter(({ line, statement, inside }) => {
      const isWhole = inside !== undefined || line === this.#negated(statement.written)
      return isWhole || (!seen.has(line) && seen.add(line))
    })
  }

  #written(statement: Statement): Edit {
    const { written: line, text, children, isBlock, source } = statement
    checkText(source)
    if (!isBlock) return { line, statement, text }
    return {
      line,
      statement,
      text,
      inside: afterResets(children, this.#dialect.grammar).map((each) => this.#written(each)),
    }
  }

  #negated(line: string): string {
    const negate = `${this.#dialect.negate} `
    return line.startsWith(negate) ? line.slice(negate.length).trimStart() : negate + line
  }
}
