/** Resends lines of the wanted configuration if another command changes them as a side effect. */

import { type Edit, wrapInBlock } from './edits.ts'
import type { Grammar } from './grammar.ts'
import { listOwners } from './replacements.ts'
import type { Statement } from './statement.ts'

type Statements = readonly Statement[]
/**
 * Identifies a block. A path joins the opening lines of the enclosing blocks and of the block itself.
 * The path of the top level is `''`.
 */
type Path = string

/** Returns the edits that must follow `edits` because of `Grammar.sideEffects`. */
export function restoreLostLines(edits: readonly Edit[], wanted: Statements, grammar: Grammar): Edit[] {
  if (!grammar.sideEffects) return []
  const log = new CommandLog(grammar)
  const record = (all: readonly Edit[], path: Path): void => {
    for (const { line, statement, inside } of all) {
      log.add(line === statement.written ? statement.line : line, path)
      if (inside) record(inside, `${path}\n${statement.line}`)
    }
  }
  record(edits, '')
  return log.hasSideEffects ? restore(wanted, { log, grammar, paths: [''], parents: new Map() }) : []
}

interface Scope {
  readonly log: CommandLog
  readonly grammar: Grammar
  /** The block and its enclosing blocks, the innermost last. */
  readonly paths: readonly Path[]
  /** Maps objects to their parents, such as neighbours to their peer groups. */
  readonly parents: ReadonlyMap<string, string>
}

function restore(statements: Statements, outer: Scope): Edit[] {
  const { log, grammar, paths } = outer
  const path = paths.at(-1) ?? ''
  const members = listOwners(statements, grammar).flatMap(({ name, group }) =>
    group ? [[name, group] as const] : [],
  )
  const scope = members.length === 0 ? outer : { ...outer, parents: new Map(members) }
  return statements.flatMap((statement) => {
    const { line, written, children } = statement
    if (children.length > 0)
      return wrapInBlock(statement, restore(children, { ...scope, paths: [...paths, `${path}\n${line}`] }))
    if (!log.isLost(line, scope)) return []
    // Record the resent line too, because it may have side effects on later lines
    log.add(line, path)
    return [{ line: written, statement }]
  })
}

/** Records the latest position of each command and each side effect in a sequence of commands. */
class CommandLog {
  readonly #rules: NonNullable<Grammar['sideEffects']>
  readonly #commands = new Map<string, number>()
  readonly #effects = new Map<string, number>()
  #count = 0

  constructor({ sideEffects = [] }: Grammar) {
    this.#rules = sideEffects
  }

  get hasSideEffects(): boolean {
    return this.#effects.size > 0
  }

  add(line: string, path: Path): void {
    this.#commands.set(`${path}\n${line}`, ++this.#count)
    for (const [index, { command, isGlobal }] of this.#rules.entries()) {
      const found = command.exec(line)
      if (found) this.#effects.set(`${index} ${found[1] ?? ''}\n${isGlobal ? '' : path}`, this.#count)
    }
  }

  /** Returns whether a command has dropped or changed `line` since the line was last sent. */
  isLost(line: string, { paths, parents }: Scope): boolean {
    const sentAt = this.#commands.get(`${paths.at(-1)}\n${line}`) ?? 0
    return this.#rules.some(({ lost }, index) => {
      const found = lost.exec(line)
      if (!found) return false
      const name = found[1] ?? ''
      return [name, parents.get(name) ?? name].some((each) =>
        paths.some((path) => (this.#effects.get(`${index} ${each}\n${path}`) ?? 0) > sentAt),
      )
    })
  }
}
