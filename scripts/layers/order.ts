import { existsSync, readFileSync } from 'node:fs'
import { posix } from 'node:path'

/**
 * The layers of a folder, from top to bottom. Each line lists the files and subfolders of one layer, which
 * may import those on later lines. A subfolder may have its own order.
 */
export interface Order {
  readonly folder: string
  readonly lines: readonly (readonly string[])[]
}

/**
 * Reads the orders from Markdown blocks like the following. A name that ends with "/" is a folder, and "#"
 * starts a comment.
 *
 *     ```layers packages/remote/src
 *     index.ts http.ts
 *     client/
 *     ```
 */
export function readOrders(path: string): Order[] {
  const text = existsSync(path) ? readFileSync(path, 'utf8') : ''
  return [...text.matchAll(/^```layers (\S+)\n(.*?)^```$/gms)].map(([, folder = '', block = '']) => ({
    folder,
    lines: block
      .split('\n')
      .map((line) => line.replace(/#.*/, '').split(/\s+/).filter(Boolean))
      .filter((names) => names.length > 0),
  }))
}

/**
 * Returns the reason why a file may not import the target, or null if it may. Entries of the same layer may
 * import each other only if `edges` lists that import. Either file may be outside all ordered folders.
 */
export function findOrderProblem(
  path: string,
  target: string,
  { orders, edges }: { orders: readonly Order[]; edges: ReadonlySet<string> },
): string | null {
  const order = selectOrder(path, target, orders)
  if (order === undefined) return null
  const [from, to] = [findPosition(path, order), findPosition(target, order)]
  if (from === null) return null
  const [importer, imported] = [shortName(from.name), shortName(to?.name ?? '')]
  if (to === null) return `${importer} imports ${target}, which has no place in ${order.folder}`
  if (from.name === to.name || to.line > from.line) return null
  if (to.line < from.line) return `${importer} imports ${target}: upwards, to ${imported}`
  const edge = `${importer} -> ${imported}`
  return edges.has(edge) ? null : `${importer} imports ${target}: ARCHITECTURE.md names no edge "${edge}"`
}

/**
 * Returns the order of the innermost folder that contains both files. Falls back to the outermost folder that
 * contains the importer.
 */
function selectOrder(path: string, target: string, orders: readonly Order[]): Order | undefined {
  const around = orders
    .filter((order) => isInside(path, order))
    .sort((left, right) => right.folder.length - left.folder.length)
  return around.find((order) => isInside(target, order)) ?? around.at(-1)
}

function isInside(path: string, { folder }: Order): boolean {
  return path.startsWith(`${folder}/`)
}

/** Returns whether the file is in an ordered folder, but missing from that folder's order. */
export function isUnordered(path: string, orders: readonly Order[]): boolean {
  return orders.some((order) => isInside(path, order) && findPosition(path, order) === null)
}

function findPosition(path: string, order: Order): { name: string; line: number } | null {
  if (!isInside(path, order)) return null
  const { folder, lines } = order
  const [first = '', ...rest] = posix.relative(folder, path).split('/')
  const name = rest.length > 0 ? `${first}/` : first.replace(/\.[cm]?[jt]sx?$/, '.ts')
  const line = lines.findIndex((names) => names.some((each) => matches(each, name)))
  return line < 0 ? null : { name, line }
}

/** Compares a name with a pattern. A star before the final slash matches all folders with that prefix. */
function matches(pattern: string, name: string): boolean {
  return pattern.endsWith('*/')
    ? name.endsWith('/') && name.startsWith(pattern.slice(0, -2))
    : pattern === name
}

function shortName(name: string): string {
  return name.replace(/\/$|\.ts$/, '')
}
