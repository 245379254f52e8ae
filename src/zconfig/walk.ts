import { checkNoMore } from '../common/c-arguments.ts'
import { invalidType } from '../common/errors.ts'
import { C } from '../raw/index.ts'
import type { Zconfig } from './kind.ts'
import { borrowItemOrNull, pointer } from './tree.ts'

/** An item that {@link walk} visits. */
export interface Visit {
  /** The item; borrowed. */
  readonly item: Zconfig
  /** The depth, relative to the item at which the walk started. */
  readonly depth: number
}

/**
 * Returns the first child of an item, or `null` if there is none. The result is borrowed.
 *
 * C: `zconfig_child`
 */
export function child(self: Zconfig): Zconfig | null {
  return borrowItemOrNull(self, C.zconfig_child(pointer(self)), 1)
}

/**
 * Returns the next sibling of an item, or `null` if there is none. The result is borrowed.
 *
 * C: `zconfig_next`
 */
export function next(self: Zconfig): Zconfig | null {
  return borrowItemOrNull(self, C.zconfig_next(pointer(self)), 0)
}

/**
 * Yields all items of a tree in pre-order, starting with `self`. You may change the tree during the walk, but
 * if you remove the current item, the next step throws.
 *
 * C: `zconfig_execute`
 * @throws {@link CzmqError} `ERR_CZMQ_DESTROYED` if the tree is destroyed or the current item is removed.
 */
export function walk(self: Zconfig): Generator<Visit, void, void> {
  pointer(self)
  return walkItems(self)
}

function* walkItems(self: Zconfig): Generator<Visit, void, void> {
  const path: Zconfig[] = []
  for (let item: Zconfig | null = self; item !== null;) {
    yield { item, depth: path.length }
    path.push(item)
    item = child(item)
    while (item === null && path.length > 1) item = next(path.pop() as Zconfig)
  }
}

/**
 * Calls a handler for each item, in the order of {@link walk}, until it returns -1 or `false`.
 *
 * C: `zconfig_execute`
 * @returns -1 when the handler returned -1 or `false`, else 0.
 */
export function execute(self: Zconfig, handler: (item: Zconfig, depth: number) => unknown): -1 | 0
export function execute(
  self: Zconfig,
  handler: (item: Zconfig, depth: number) => unknown,
  ...extra: unknown[]
): -1 | 0 {
  checkNoMore('zconfig.execute(root, (item, depth) => …), with a closure for the value', handler, extra)
  pointer(self)
  if (typeof handler !== 'function') throw invalidType('handler', 'a function', handler)
  for (const { item, depth } of walk(self)) {
    const result = handler(item, depth)
    if (result === -1 || result === false) return -1
  }
  return 0
}
