import { findFirstMatch, type Grammar } from './grammar.ts'
import { invalidLineError } from './source.ts'
import { type Statement, withLine } from './statement.ts'

/** The maximum number of lines that the ranges of one configuration may expand to. */
const MAX_EXPANDED_LINES = 500_000
const NUMBER_LIST = /^\d+(?:-\d+)?(?:, ?\d+(?:-\d+)?)*(?= |$)/
const NUMBER_SPAN = /^\d+(?: \d+)?$/

/**
 * Converts statements to a canonical form: expands ranges, merges the parts of a block, and numbers list
 * entries.
 */
export function normalize(root: readonly Statement[], grammar: Grammar): Statement[] {
  let count = 0
  const normalizeLevel = (
    statements: readonly Statement[],
    isOrdered: boolean,
    isInRange: boolean,
  ): Statement[] => {
    const all = statements.flatMap((each) => {
      const members = expandRange(each, grammar)
      if (isInRange || members[0]?.range) count += members.length * (1 + each.children.length)
      if (count > MAX_EXPANDED_LINES)
        throw invalidLineError(
          each.source,
          `makes the ranges expand to more than ${MAX_EXPANDED_LINES} lines`,
        )
      return members
    })

    const unique = mergeDuplicates(
      addSequenceNumbers(all, grammar),
      (each) => isOrdered || findFirstMatch(each.line, grammar.together) !== null,
    )

    for (const each of unique)
      if (each.children.length > 0)
        each.children = normalizeLevel(
          each.children,
          findFirstMatch(each.line, grammar.ordered) !== null ||
            findFirstMatch(each.line, grammar.generated) !== null,
          isInRange || each.range !== undefined,
        )
    return unique
  }
  return normalizeLevel(root, false, false)
}

/** Expands a range into one statement per number. Any other statement is returned unchanged. */
function expandRange(statement: Statement, { lists, spans }: Grammar): Statement[] {
  const list = findFirstMatch(statement.line, lists)
  const prefix = list ?? findFirstMatch(statement.line, spans)
  if (prefix === null) return [statement]
  const rest = statement.line.slice(prefix.length)
  const numbers = (list === null ? NUMBER_SPAN : NUMBER_LIST).exec(rest)?.[0]
  if (numbers === undefined) throw invalidLineError(statement.source, 'has no valid list of numbers')
  const range = { prefix, separator: list === null ? ' ' : '-' }
  const members = new Set<number>()
  for (const part of new Set(numbers.split(/, ?/))) {
    const [first = 0, last = first] = part.split(range.separator).map(Number)
    if (last < first || last > 4096)
      throw invalidLineError(statement.source, `has the invalid range ${part.slice(0, 20)}`)
    for (let number = first; number <= last; number++) members.add(number)
  }
  return [...members].map((number) => ({
    ...withLine(statement, `${prefix}${number}${rest.slice(numbers.length)}`),
    range,
  }))
}

/**
 * Merges repeated blocks and drops duplicate lines. Duplicates for which `isEntry` returns true are kept,
 * because an ordered list may contain the same line twice.
 */
function mergeDuplicates(
  statements: readonly Statement[],
  isEntry: (each: Statement) => boolean,
): Statement[] {
  const firsts = new Map<string, Statement>()
  return statements.flatMap((each) => {
    const first = firsts.get(each.key)
    if (first === undefined || (isEntry(each) && !each.isBlock)) {
      const copy = { ...each, children: [...each.children] }
      firsts.set(each.key, copy)
      return [copy]
    }
    first.isBlock ||= each.isBlock
    for (const child of each.children) first.children.push(child)
    return []
  })
}

/**
 * Adds sequence numbers as the device does: an unnumbered line gets the highest number in its list plus 5.
 */
function addSequenceNumbers(
  statements: readonly Statement[],
  { numbered: lists = [] }: Grammar,
): Statement[] {
  const highest = new Map<string, number>()
  return statements.map((statement) => {
    const list = findFirstMatch(statement.line, lists)
    if (list === null) return statement
    const rest = statement.line.slice(list.length)
    const number = /^ seq (\d+) /.exec(rest)?.[1]
    const next = number === undefined ? (highest.get(list) ?? 0) + 5 : Number(number)
    highest.set(list, Math.max(next, highest.get(list) ?? 0))
    return number === undefined ? withLine(statement, `${list} seq ${next}${rest}`) : statement
  })
}
