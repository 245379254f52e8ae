import {
  adopt,
  borrow,
  invalidateBorrowed,
  noteContentBytes,
  pointerOf,
  replacePointer,
} from '../handles/handle.ts'
import { HandleField } from '../handles/handle-field.ts'
import { copyString } from '../raw/binding/memory.ts'
import { C } from '../raw/index.ts'
import { cast, type Pointer } from '../raw/types.ts'
import { type Zconfig, zconfigKind } from './kind.ts'
import { checkCount } from './rules.ts'

/** The approximate size of an item with a short name and value. */
const ITEM_BYTES = 250

/**
 * A pointer to an item. Handles are created on demand, one per item. All code that frees items goes through
 * this module, so that no handle points to freed memory.
 */

export type Item = Pointer<'zconfig_t'>

/** The file that a tree was loaded from. */
export interface Origin {
  readonly path: string
  /** The inode, size and modification time, for detecting changes. */
  readonly stamp: string
}

interface Tree {
  handles: Map<Item, Zconfig>
  /** The number of items below the root. */
  count: number
  origin: Origin | null
}

const trees = new HandleField<Tree>()
const depths = new WeakMap<Zconfig, number>()

export function pointer(self: Zconfig, name?: string): Item {
  return cast<'zconfig_t'>(pointerOf(zconfigKind, self, name))
}

/** Registers a new tree and returns the handle of its root. */
export function adoptTree(root: Item, count: number, origin: Origin | null = null): Zconfig {
  const self = adopt(zconfigKind, root)
  trees.set(self, { handles: new Map(), count, origin })
  noteContentBytes(self, count * ITEM_BYTES)
  return self
}

export function rootOf(self: Zconfig): Zconfig {
  return (self.owner as Zconfig | null) ?? self
}

export function treeOf(self: Zconfig): Tree {
  const root = rootOf(self)
  return trees.get(root) ?? trees.set(root, { handles: new Map(), count: 0, origin: null })
}

/** Returns the depth of an item; the root has depth 0. */
export function depthOf(self: Zconfig): number {
  return depths.get(self) ?? 0
}

/** Returns the handle of an item that is `levels` below `self` in the same tree. The result is borrowed. */
export function borrowItemOrNull(self: Zconfig, item: Item | null, levels: number): Zconfig | null {
  return item === null ? null : borrowItem(self, item, levels)
}

export function borrowItem(self: Zconfig, item: Item, levels: number): Zconfig {
  if (item === pointer(self)) return self
  const { handles } = treeOf(self)
  const known = handles.get(item)
  if (known) return known
  const handle = borrow(zconfigKind, item, rootOf(self))
  handles.set(item, handle)
  depths.set(handle, depthOf(self) + levels)
  return handle
}

/** Adds an item; the caller has checked name and value. */
export function appendItem(self: Zconfig, parent: Item, name: string, syscall: string): Item {
  const tree = treeOf(self)
  checkCount(tree.count + 1, syscall)
  tree.count += 1
  noteContentBytes(rootOf(self), tree.count * ITEM_BYTES)
  return C.zconfig_new(name, parent)
}

export function setItemValue(item: Item, value: string | null): void {
  if (value === null) C.zconfig_set_value(item, null)
  else C.zconfig_set_value(item, '%s', value)
}

/** Yields the descendants of `top` in pre-order. */
export function* descendants(top: Item): Generator<{ item: Item; parent: Item; depth: number }, void> {
  const path: Item[] = [top]
  let item = C.zconfig_child(top)
  while (path.length > 0) {
    const parent = path.at(-1) as Item
    if (item === null) {
      path.pop()
      item = path.length > 0 ? C.zconfig_next(parent) : null
      continue
    }
    yield { item, parent, depth: path.length }
    path.push(item)
    item = C.zconfig_child(item)
  }
}

/** Returns the comment lines of an item. */
export function readComments(item: Item): string[] {
  const list = C.zconfig_comments(item)
  if (list === null) return []
  const comments: string[] = []
  for (let each = C.zlist_first(list); each !== null; each = C.zlist_next(list))
    comments.push(copyString(each))
  return comments
}

/**
 * Copies a tree or subtree, skipping the excluded items. Returns a map from each original item to its copy.
 */
export function copyTree(top: Item, isExcluded: (item: Item) => boolean = () => false): Map<Item, Item> {
  const made = new Map([[top, copyItem(top, null)]])
  for (const { item, parent } of descendants(top)) {
    const to = made.get(parent)
    if (to !== undefined && !isExcluded(item)) made.set(item, copyItem(item, to))
  }
  return made
}

function copyItem(item: Item, parent: Item | null): Item {
  const made = C.zconfig_new(C.zconfig_name(item), parent)
  setItemValue(made, C.zconfig_value(item))
  for (const each of readComments(item)) C.zconfig_set_comment(made, '%s', each)
  return made
}

/**
 * Replaces the C items of a tree, and frees the old ones.
 *
 * @param copies - Maps old items to their replacements. The handles of all other items are invalidated.
 */
export function replaceTree(root: Zconfig, to: Item, count: number, copies: ReadonlyMap<Item, Item>): void {
  const tree = treeOf(root)
  const handles = new Map<Item, Zconfig>()
  for (const [item, handle] of tree.handles) {
    const now = copies.get(item)
    if (now === undefined) invalidateBorrowed(handle)
    else handles.set(now, handle)
    if (now !== undefined) replacePointer(handle, now)
  }
  tree.handles = handles
  tree.count = count
  noteContentBytes(root, count * ITEM_BYTES)
  C.zconfig_destroy([cast<'zconfig_t'>(replacePointer(root, to))])
}
