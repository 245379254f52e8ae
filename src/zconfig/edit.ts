import { invalidValue } from '../common/errors.ts'
import { destroyHandle } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { type Zconfig, zconfigKind } from './kind.ts'
import { checkCount, checkLine, checkPath, checkValue } from './rules.ts'
import {
  adoptTree,
  appendItem,
  copyTree,
  depthOf,
  type Item,
  pointer,
  replaceTree,
  rootOf,
  setItemValue,
  treeOf,
} from './tree.ts'

/**
 * Sets the value of the item at a path, and creates any missing items along the path.
 *
 * C: `zconfig_put`
 * @param path - Names separated by `/`, for example `'/curve/secret-key'`.
 * @param value - One line, or `null` for no value. It is never treated as a format string.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` if ZPL cannot represent a name or the value; {@link CzmqError}
 *   `EMSGSIZE` for more than 20000 items.
 */
export function put(self: Zconfig, path: string, value: string | null): void {
  let item = pointer(self)
  const segments = checkPath('path', path)
  const checked = checkValue('value', value)
  for (const [index, name] of segments.entries())
    checkLine(depthOf(self) + index + 1, name, index === segments.length - 1 ? checked : null)
  checkCount(treeOf(self).count + segments.length - countExisting(item, segments), 'zconfig_put')
  for (const name of segments)
    item = C.zconfig_locate(item, name) ?? appendItem(self, item, name, 'zconfig_put')
  setItemValue(item, checked)
}

/** Counts the leading segments of a path that already exist. */
function countExisting(top: Item, segments: readonly string[]): number {
  let item: Item | null = top
  for (const [index, name] of segments.entries()) {
    item = C.zconfig_locate(item, name)
    if (item === null) return index
  }
  return segments.length
}

/**
 * Copies an item and its descendants into a new tree. The caller owns the result.
 *
 * C: `zconfig_dup`
 */
export function dup(self: Zconfig): Zconfig {
  const top = pointer(self)
  const copies = copyTree(top)
  return adoptTree(copies.get(top) as Item, copies.size - 1)
}

/**
 * Removes an item and its descendants, and invalidates their handles. Removing the root destroys the tree.
 * Handles of other items stay valid, but their `pointer` changes.
 *
 * libczmq 4.2 cannot remove items, so each call copies the rest of the tree. To remove many items at once,
 * call {@link removeSubtree} on their parent.
 *
 * C: `zconfig_remove`
 */
export function remove(self: Zconfig): void {
  const item = pointer(self)
  if (self.owner === null) destroyHandle(zconfigKind, self)
  else rebuild(self, (each) => each === item)
}

/**
 * Removes the descendants of an item, and invalidates their handles. Handles of other items stay valid, but
 * their `pointer` changes.
 *
 * C: `zconfig_remove_subtree`
 */
export function removeSubtree(self: Zconfig): void {
  const top = pointer(self)
  const first = C.zconfig_child(top)
  if (first === null) return
  const removed = new Set<Item>()
  for (let each: Item | null = first; each !== null; each = C.zconfig_next(each)) removed.add(each)
  rebuild(self, (each) => removed.has(each))
}

/** Rebuilds the tree without the removed items, because not every libczmq can remove them in place. */
function rebuild(self: Zconfig, isRemoved: (item: Item) => boolean): void {
  const root = rootOf(self)
  const top = pointer(root)
  const copies = copyTree(top, isRemoved)
  replaceTree(root, copies.get(top) as Item, copies.size - 1, copies)
}

/** Throws if a new child would be too deep, or its line too long. */
export function checkNewChild(parent: Zconfig, name: string): void {
  if (depthOf(parent) + 1 > 256) throw invalidValue('parent', 'is too deep')
  checkLine(depthOf(parent) + 1, name, null)
}
