import type { Dialect, Grammar } from './grammar.ts'
import { PrefixSet, type Statement } from './statement.ts'

/**
 * Returns the statements that need no removal, because an added statement overrides them: a new value for the
 * same setting, or `ip address 10.0.0.1/24` after `no ip address`.
 */
export function findReplaced(
  removed: readonly Statement[],
  added: readonly Statement[],
  { negate, grammar }: Dialect,
): Set<Statement> {
  if (removed.length === 0 || added.length === 0) return new Set()
  const slotsOf = ({ line }: Statement) =>
    (grammar.single ?? []).flatMap((pattern, index) => {
      const found = pattern.exec(line)
      return found === null ? [] : [`${index} ${found[0]}`]
    })
  const slots = new Set(added.flatMap(slotsOf))
  // Returns the setting that a negated line turns off. Lines in `resets` are skipped, because `switchport
  // mode access`, for example, does not undo `no switchport`
  const settingOf = ({ line }: Statement) =>
    line.startsWith(`${negate} `) && !grammar.resets?.some((each) => each.line.test(line))
      ? [line.slice(negate.length + 1)]
      : []
  const off = new PrefixSet(removed.flatMap(settingOf))
  const on = new Set(added.flatMap(({ line }) => off.prefixesOf(line)))
  return new Set(
    removed.filter(
      (each) => settingOf(each).some((name) => on.has(name)) || slotsOf(each).some((slot) => slots.has(slot)),
    ),
  )
}

/**
 * Finds the objects to remove, such as `neighbor 10.0.0.2`, whose removal also deletes all lines that begin
 * with them. Returns a map from each object to a statement that creates it.
 */
export function findRemovedOwners(
  running: readonly Statement[],
  isRemoved: (each: Statement) => boolean,
  { grammar }: Dialect,
): Map<string, Statement> {
  const owners = listOwners(running, grammar)
  const removed = new Set(owners.filter(({ statement }) => isRemoved(statement)).map(({ name }) => name))
  for (const { name, group } of owners) if (group && removed.has(group)) removed.add(name)
  return new Map(
    owners.filter(({ name }) => removed.has(name)).map(({ name, statement }) => [name, statement]),
  )
}

/**
 * Returns the statements that create a configuration object (see `Grammar.owners`). In each result,
 * `name` is the object's name, and `group` is the name of its parent object.
 */
export function listOwners(
  statements: readonly Statement[],
  { owners = [] }: Grammar,
): { statement: Statement; name: string; group: string | undefined }[] {
  return statements.flatMap((statement) => {
    const [, name, group] = owners.map((each) => each.exec(statement.line)).find(Boolean) ?? []
    return name === undefined
      ? []
      : [{ statement, name, group: group && name.slice(0, name.lastIndexOf(' ') + 1) + group }]
  })
}
