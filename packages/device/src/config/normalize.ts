import { type Grammar, matched } from './grammar.ts'
import { unreadable } from './source.ts'
import { reworded, type Statement } from './statement.ts'

/** The maximum number of lines that the ranges of one configuration may expand to. */
const MOST = 500_000
const LIST = /^\d+(?:-\d+)?(?:, ?\d+(?:-\d+)?)*(?= |$)/
const SPAN = /^\d+(?: \d+)?$/

/**
 * Converts statements to a canonical form: expands ranges, merges the parts of a block, and numbers list
 * entries.
 */
export function normalized(root: readonly Statement[], grammar: Grammar): Statement[] {
  let count = 0
  const level = (statements: readonly Statement[], isOrdered: boolean, isInRange: boolean): Statement[] => {
    const all = statements.flatMap((each) => {
      const members = membersOf(each, grammar)
      if (isInRange || members[0]?.range) count += members.length * (1 + each.children.length)
      if (count > MOST) throw unreadable(each.source, `makes the ranges stand for more than ${MOST} lines`)
      return members
    })
    const unique = merged(
      numbered(all, grammar),
      (each) => isOrdered || matched(each.line, grammar.together) !== null,
    )
    for (const each of unique)
      if (each.children.length > 0)
        each.children = level(
          each.children,
          matched(each.line, grammar.ordered) !== null || matched(each.line, grammar.generated) !== null,
          isInRange || each.range !== undefined,
        )
    return unique
  }
  return level(root, false, false)
}

/** Expands a range into one statement per number. Any other statement is returned unchanged. */
function membersOf(statement: Statement, { lists, spans }: Grammar): Statement[] {
  const list = matched(statement.line, lists)
  const prefix = list ?? matched(statement.line, spans)
  if (prefix === null) return [statement]
  const rest = statement.line.slice(prefix.length)
  const numbers = (list === null ? SPAN : LIST).exec(rest)?.[0]
  if (numbers === undefined) throw unreadable(statement.source, 'has no valid list of numbers')
  const range = { prefix, separator: list === null ? ' ' : '-' }
  const members = new Set<number>()
  for (const part of new Set(numbers.split(/, ?/))) {
    const [first = 0, last = first] = part.split(range.separator).map(Number)
    if (last < first || last > 4096)
      throw unreadable(statement.source, `has the invalid range ${part.slice(0, 20)}`)
    for (let number = first; number <= last; number++) members.add(number)
  }
  return [...members].map((number) => ({
    ...reworded(statement, `${prefix}${number}${rest.slice(numbers.length)}`),
    range,
  }))
}

/**
 * Merges repeated blocks and drops duplicate lines. Duplicates are kept in ordered lists, where each line is
 * an entry.
 */
function merged(statements: readonly Statement[], isEntry: (each: Statement) => boolean): Statement[] {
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
function numbered(statements: readonly Statement[], { numbered: lists = [] }: Grammar): Statement[] {
  const highest = new Map<string, number>()
  return statements.map((statement) => {
    const list = matched(statement.line, lists)
    if (list === null) return statement
    const rest = statement.line.slice(list.length)
    const number = /^ seq (\d+) /.exec(rest)?.[1]
    const next = number === undefined ? (highest.get(list) ?? 0) + 5 : Number(number)
    highest.set(list, Math.max(next, highest.get(list) ?? 0))
    return number === undefined ? reworded(statement, `${list} seq ${next}${rest}`) : statement
  })
}
