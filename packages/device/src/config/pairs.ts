import { type Grammar, matched } from './grammar.ts'
import { grouped, type Statement, without } from './statement.ts'

/** The running statements that stay, each with the wanted one that it equals. */
export type Pairs = Map<Statement, Statement>

type Statements = readonly Statement[]

/** What stays of a block whose lines are all in order. The device adds new ones at the end, unless they have numbers. */
export function pairsOfOrdered(running: Statements, wanted: Statements, grammar: Grammar): Pairs {
  const isEntry = ({ line }: Statement) => /^(\d+|sequence|permit|deny|remark) /.test(line)
  const isNumbered = [...running, ...wanted]
    .filter(isEntry)
    .every(({ line }) => /^(sequence )?\d+ /.test(line))
  const hasEntries = running.some(isEntry) || wanted.some(isEntry)
  return isNumbered && hasEntries ? pairsOf(running, wanted, grammar) : inOrder(running, wanted)
}

/** What stays: the statements that both have, unless their place in a list changes, or another change takes them away. */
export function pairsOf(running: Statements, wanted: Statements, grammar: Grammar): Pairs {
  const byKey = new Map(wanted.map((each) => [each.key, each]))
  const isListed = ({ line }: Statement) =>
    (matched(line, grammar.together) ?? matched(line, grammar.appended)) !== null
  const pairs: Pairs = new Map()
  for (const from of running) {
    const to = byKey.get(from.key)
    if (to !== undefined && !isListed(from)) pairs.set(from, to)
  }
  for (const [now, then] of listsOf(running, wanted, grammar.appended))
    for (const [from, to] of inOrder(now, then)) pairs.set(from, to)
  // Lines that are removed together have to be written again, unless new ones only follow them
  for (const [now, then] of listsOf(running, wanted, grammar.together))
    if (now.every(({ key }, index) => key === then[index]?.key))
      for (const [from, to] of inOrder(now, then)) pairs.set(from, to)
  for (const each of resetOf(running, wanted, grammar)) pairs.delete(each)
  return pairs
}

function listsOf(
  running: Statements,
  wanted: Statements,
  patterns: readonly RegExp[] = [],
): [Statements, Statements][] {
  const [now, then] = [running, wanted].map((all) => grouped(all, ({ line }) => matched(line, patterns)))
  return [...(now ?? [])].map(([name, list]) => [list, then?.get(name) ?? []])
}

/** New lines are added at the end, so only those stay that are the beginning of the wanted ones. */
function inOrder(running: Statements, wanted: Statements): Pairs {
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

/** The running statements that the device drops when the others change. */
function resetOf(running: Statements, wanted: Statements, { resets = [] }: Grammar): Statements {
  if (resets.length === 0) return []
  const changed = [...without(running, wanted), ...without(wanted, running)]
  const active = resets.filter(({ line }) => changed.some((each) => line.test(each.line)))
  return running.filter((each) => active.some(({ lost }) => lost.test(each.line)))
}

/** Moves lines behind the one that would take them away. */
export function afterResets(statements: Statements, { resets = [] }: Grammar): Statements {
  return resets.reduce((all, { line, lost }) => {
    const end = all.findLastIndex((each) => line.test(each.line)) + 1
    const [before, isLost] = [all.slice(0, end), (each: Statement) => lost.test(each.line)]
    return end === 0
      ? all
      : [...before.filter((each) => !isLost(each)), ...before.filter(isLost), ...all.slice(end)]
  }, statements)
}
