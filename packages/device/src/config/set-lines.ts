import { parseSetLines, type SetLine } from './set-reader.ts'
import { SetNode } from './set-tree.ts'
import { checkText, emptyConfigurationError } from './source.ts'

/**
 * Matches the last words of a path that names an ordered list, such as the terms of a filter. Junos can
 * reorder the entries of these lists with `insert`.
 */
const MOVABLE_LIST =
  /(?<!\b(filter|policy-statement|term|rule|rule-set|group|description)) (term|rule)$|(to-zone \S+|policies global) policy$/
/**
 * Matches the last words of a path that names an ordered list of values, such as `import` policies. To
 * reorder such a list, the diff deletes it and sets all its values again.
 */
const REWRITTEN_LIST =
  /(^| )((vrf-|instance-)?(import|export)|import-(policy|rib)|(input|output)-(list|chain)|apply-groups|authentication-order|proposals|domain-search|(name|radius|tacplus)-server|next-hop-groups)$/
const OPPOSITE_VERBS: Readonly<Record<string, string>> = { deactivate: 'activate', protect: 'unprotect' }

/** A list that both configurations have. */
interface SharedList {
  readonly path: readonly string[]
  readonly from: SetNode
  readonly to: SetNode
}

/**
 * Returns the lines that turn one configuration of `set` lines (Junos's `display set`) into another.
 *
 * @throws InvalidTemplate if a line cannot be parsed
 */
export function diffSetLines(running: string, wanted: string): string[] {
  const from = parseSetLines(running, 'running')
  const to = parseSetLines(wanted, 'desired')
  if (!to.some(({ verb }) => verb === 'set')) throw emptyConfigurationError()
  const before = buildTree(from)
  const after = buildTree(to)
  const removed = from.filter(({ verb, path }) => !after.has(verb, path))

  // Find the nodes to delete: lists that must be rewritten to change their order, and removed statements
  const deleted = new Map<SetNode, readonly string[]>()
  for (const { path, from: node } of findLists(to, before, after, REWRITTEN_LIST).filter(
    (each) => findMoves(each, deleted).length > 0,
  ))
    deleted.set(node, path)
  const isDeleted = (path: readonly string[]) => before.nodesAlong(path).some((node) => deleted.has(node))
  for (const { verb, path } of removed) {
    const deletion = verb === 'set' ? findDeletionPath(path, before, after) : []
    const node = before.nodesAlong(deletion).at(-1)
    if (node !== undefined) deleted.set(node, deletion)
  }

  const restored = removed.filter(
    ({ verb, path }) => verb === 'protect' || (verb === 'deactivate' && !isDeleted(path)),
  )
  const added = to.filter(({ verb, path }) => !before.has(verb, path) || isDeleted(path))
  for (const { source } of added) checkText(source)

  const commandsOf = (wantedVerb: string) =>
    added.flatMap(({ verb, path }) => (verb === wantedVerb ? [`${verb} ${path.join(' ')}`] : []))
  const moved = findLists(to, before, after, MOVABLE_LIST).filter(({ path }) => !isDeleted(path))
  const lines = [
    ...restored
      .map(({ verb, path }) => `${OPPOSITE_VERBS[verb]} ${path.join(' ')}`)
      .sort((a, b) => Number(b.startsWith('un')) - Number(a.startsWith('un'))),
    ...[...deleted.values()]
      .filter((path) => !isDeleted(path.slice(0, -1)))
      .map((path) => `delete ${path.join(' ')}`),
    ...commandsOf('set'),
    ...moved.flatMap((list) =>
      findMoves(list, deleted).map(
        ([name, next]) => `insert ${list.path.join(' ')} ${name} before ${list.path.at(-1)} ${next}`,
      ),
    ),
    ...commandsOf('deactivate'),
    ...commandsOf('protect'),
  ]
  return [...new Set(lines)]
}

function buildTree(lines: readonly SetLine[]): SetNode {
  const root = new SetNode()
  // Add the `set` lines first, because they determine the order of entries
  for (const { verb, path } of lines) if (verb === 'set') root.add(verb, path)
  for (const { verb, path } of lines) if (verb !== 'set') root.add(verb, path)
  return root
}

/**
 * Returns the path to `delete` in order to remove a `set` line: the shortest prefix of `path` that no wanted
 * line starts with. Returns an empty path if a wanted line starts with the whole of `path`.
 *
 * If the last word is the only value of its option, it is left off. Junos refuses `delete … host-name r1`,
 * and accepts only `delete … host-name`.
 */
function findDeletionPath(path: readonly string[], before: SetNode, after: SetNode): readonly string[] {
  const kept = after.nodesAlong(path).filter(({ isSet }) => isSet).length
  if (kept === path.length) return []
  const parent = before.nodesAlong(path)[kept - 1]
  const isValue = kept === path.length - 1 && parent?.children.size === 1 && !parent.verbs.has('set')
  return path.slice(0, isValue ? kept : kept + 1)
}

/** Returns the lists that both configurations have and whose paths match `pattern`. */
function findLists(
  wanted: readonly SetLine[],
  before: SetNode,
  after: SetNode,
  pattern: RegExp,
): SharedList[] {
  const seen = new Set<SetNode>()
  return wanted.flatMap(({ path }) => {
    const running = before.nodesAlong(path)
    return after.nodesAlong(path).flatMap((to, index) => {
      const from = running[index]
      if (from === undefined || to.children.size < 2 || seen.has(to)) return []
      seen.add(to)
      const isList = pattern.test(path.slice(Math.max(0, index - 2), index + 1).join(' '))
      return isList ? [{ path: path.slice(0, index + 1), from, to }] : []
    })
  })
}

/**
 * Returns the moves that put a list into the wanted order: each entry to move, with the entry to insert it
 * before. New entries are assumed to start at the end, where the device appends them.
 */
function findMoves(
  { from, to }: SharedList,
  deleted: ReadonlyMap<SetNode, unknown>,
): [name: string, next: string][] {
  const wanted = to.names
  const kept = [...from.children].filter(
    ([name, node]) => node.isSet && !deleted.has(node) && to.children.get(name)?.isSet,
  )
  const now = new Set([...kept.map(([name]) => name), ...wanted])

  const rest = now.values()
  let next = rest.next().value
  return wanted.flatMap((name): [string, string][] => {
    if (name === next || next === undefined) {
      next = rest.next().value
      return []
    }
    now.delete(name)
    return [[name, next]]
  })
}
