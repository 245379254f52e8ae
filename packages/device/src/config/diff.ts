import { type Change, Comparison } from './comparison.ts'
import { type Edit, renderEdits } from './edits.ts'
import { moveEnablingLast } from './enabling.ts'
import { type Dialect, findFirstMatch, type Grammar } from './grammar.ts'
import { restoreLostLines } from './side-effects.ts'
import { emptyConfigurationError, formatExcerpt, invalidLineError } from './source.ts'
import { groupStatements, type Statement, subtract } from './statement.ts'
import { parseStatements } from './tree.ts'

type Statements = readonly Statement[]

const INTERFACE_LINE = /^(int[a-z]*) ([a-z-]+) ?(\d.*)$/i

/**
 * Returns the lines that turn one configuration of indented blocks into another.
 *
 * @throws InvalidTemplate if a line cannot be parsed
 */
export function diffBlocks(running: string, wanted: string, dialect: Dialect): string[] {
  const { grammar } = dialect
  const allFrom = parseStatements(running, 'running', dialect)
  const allTo = parseStatements(wanted, 'desired', dialect)
  const isWritable = ({ line }: Statement) => findFirstMatch(line, grammar.generated) === null
  const from = allFrom.filter(isWritable)
  const to = allTo.filter(isWritable)
  if (to.length === 0) throw emptyConfigurationError()
  checkChangedLines(subtract(from, to), subtract(to, from), grammar)
  const edits = moveEnablingLast(orderEdits(new Comparison(dialect).compare(from, to), to, grammar), from)
  const notes = describeOmissions(subtract(allFrom, from), subtract(allTo, to))
  return [...renderEdits(edits), ...notes.map((note) => `${dialect.comment} ${note}`)]
}

/**
 * Rejects top-level lines that belong inside a block, and abbreviated interface names. Lines that both
 * configurations share need no check.
 */
function checkChangedLines(removed: Statements, added: Statements, { misplaced }: Grammar): void {
  const stray = [...added, ...removed].find(({ line }) => findFirstMatch(line, misplaced) !== null)
  if (stray)
    throw invalidLineError(
      stray.source,
      'is only valid inside a block. Write the configuration as the device shows it, with its indentation',
    )
  const numberOf = ({ line }: Statement) => INTERFACE_LINE.exec(line)?.[3] ?? null
  const nameOf = ({ line }: Statement) => INTERFACE_LINE.exec(line)?.[2]?.toLowerCase() ?? ''
  const interfaces = groupStatements(removed, numberOf)
  for (const each of added) {
    const full = interfaces.get(numberOf(each) ?? '')?.find((other) => nameOf(other).startsWith(nameOf(each)))
    if (full) throw invalidLineError(each.source, `is not written as the device shows it: ${full.line}`)
  }
}

/**
 * Orders the edits so that a definition, such as an access list, is added before the lines that use it. An
 * obsolete definition is removed last, when nothing uses it any more.
 */
function orderEdits({ remove, add }: Change, wanted: Statements, grammar: Grammar): Edit[] {
  const { definitions = [], removedLast } = grammar
  const rankOf = ({ line }: Statement) => definitions.findIndex((each) => each.test(line))
  const nameOf = (each: Statement) => {
    const name = definitions[rankOf(each)]?.exec(each.line)?.[1]
    return name === undefined ? null : `${rankOf(each)} ${name}`
  }

  const defined = new Set([null, ...(remove.length === 0 ? [] : wanted.map(nameOf))])
  const removesDefinition = ({ statement, inside }: Edit) =>
    inside === undefined && !defined.has(nameOf(statement))

  const byRank = (edits: readonly Edit[]) => {
    const ranks = [...definitions, null].map((): Edit[] => [])
    for (const each of edits) ranks.at(rankOf(each.statement))?.push(each)
    return ranks
  }

  const removals = remove.filter((each) => !removesDefinition(each))
  const isLate = ({ statement, inside }: Edit) =>
    !inside && findFirstMatch(statement.line, removedLast) !== null
  const edits = [
    ...removals.filter((each) => !isLate(each)),
    ...removals.filter(isLate),
    ...byRank(add).flat(),
  ]
  return [
    ...edits,
    ...restoreLostLines(edits, wanted, grammar),
    ...byRank(remove.filter(removesDefinition)).reverse().flat(),
  ]
}

/** Returns a note for each new or changed statement that only the device itself can generate. */
function describeOmissions(running: Statements, wanted: Statements): string[] {
  const whole = ({ key, children }: Statement): string => [key, ...children.map(whole), ''].join('\n')
  const known = new Set(running.map(whole))
  return wanted
    .filter((each) => !known.has(whole(each)))
    .map(
      ({ source }) =>
        `Left out, because it has to be created at the device: line ${source.number}, ${formatExcerpt(source)}`,
    )
}
