import { findFirstMatch, type Grammar } from './grammar.ts'
import { groupStatements, type Statement, subtract } from './statement.ts'

/** Maps each running statement that is kept to the equal wanted statement. */
export type Pairs = Map<Statement, Statement>

type Statements = readonly Statement[]

/**
 * Pairs the statements of a block in which order matters, such as an access list. Numbered entries can be
 * inserted anywhere, so they are paired regardless of position. Unnumbered entries can only be appended, so
 * they are paired in order.
 */
export function pairOrderedBlock(running: Statements, wanted: Statements, grammar: Grammar): Pairs {
  const isEntry = ({ line }: Statement) => /^(\d+|sequence|permit|deny|remark) /.test(line)
  const isNumbered = [...running, ...wanted]
    .filter(isEntry)
    .every(({ line }) => /^(sequence )?\d+ /.test(line))
  const hasEntries = running.some(isEntry) || wanted.some(isEntry)
  return isNumbered && hasEntries ? pairStatements(running, wanted, grammar) : pairInOrder(running, wanted)
}

/**
 * Pairs the statements that both configurations have. A statement stays unpaired, and is therefore sent
 * again, if it moves within an ordered list or if another change makes the device drop it.
 */
export function pairStatements(running: Statements, wanted: Statements, grammar: Grammar): Pairs {
  const byKey = new Map(wanted.map((each) => [each.key, each]))
  const isListed = ({ line }: Statement) =>
    (findFirstMatch(line, grammar.together) ?? findFirstMatch(line, grammar.appended)) !== null
  const pairs: Pairs = new Map()
  for (const from of running) {
    const to = byKey.get(from.key)
    if (to !== undefined && !isListed(from)) pairs.set(from, to)
  }
  for (const [runningLists, wantedLists] of groupLists(running, wanted, grammar.appended))
    for (const [from, to] of pairInOrder(runningLists, wantedLists)) pairs.set(from, to)
  // These lists can only be removed as a whole, so their lines are kept only if the wanted list starts with
  // the running one
  for (const [runningLists, wantedLists] of groupLists(running, wanted, grammar.together))
    if (runningLists.every(({ key }, index) => key === wantedLists[index]?.key))
      for (const [from, to] of pairInOrder(runningLists, wantedLists)) pairs.set(from, to)
  for (const each of findResetStatements(running, wanted, grammar)) pairs.delete(each)
  return pairs
}

function groupLists(
  running: Statements,
  wanted: Statements,
  patterns: readonly RegExp[] = [],
): [Statements, Statements][] {
  const [runningLists, wantedLists] = [running, wanted].map((all) =>
    groupStatements(all, ({ line }) => findFirstMatch(line, patterns)),
  )
  return [...(runningLists ?? [])].map(([name, list]) => [list, wantedLists?.get(name) ?? []])
}

/**
 * Pairs the longest prefix of `wanted` that occurs in order in `running`, because new lines can only be
 * appended.
 */
function pairInOrder(running: Statements, wanted: Statements): Pairs {
  const pairs: Pairs = new Map()
  const rest = running.values()
  for (const to of wanted) {
    let from = rest.next()
    while (!from.done && from.value.key !== to.key) from = rest.next()
    if (from.done) break
    pairs.set(from.value, to)
  }
  return pairs
}

/** Returns the running statements that the device drops as a side effect of other changes. */
function findResetStatements(running: Statements, wanted: Statements, { resets = [] }: Grammar): Statements {
  if (resets.length === 0) return []
  const changed = [...subtract(running, wanted), ...subtract(wanted, running)]
  const active = resets.filter(({ line }) => changed.some((each) => line.test(each.line)))
  return running.filter((each) => active.some(({ lost }) => lost.test(each.line)))
}

/**
 * Reorders statements so that a line that the device would drop (see `Grammar.resets`) comes after the line
 * that causes the drop.
 */
export function moveAfterResets(statements: Statements, { resets = [] }: Grammar): Statements {
  return resets.reduce((all, { line, lost }) => {
    const end = all.findLastIndex((each) => line.test(each.line)) + 1
    const before = all.slice(0, end)
    const isLost = (each: Statement) => lost.test(each.line)
    return end === 0
      ? all
      : [...before.filter((each) => !isLost(each)), ...before.filter(isLost), ...all.slice(end)]
  }, statements)
}
