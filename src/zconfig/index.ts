/**
 * Configuration trees and their text format, ZPL (RFC 4). Each item has a name, a value and child items. A
 * tree accepts only content that can be saved and loaded again.
 *
 * @example
 * ```ts
 * const config = zconfig.fromObject({ server: { port: 5555, bind: ['inproc://a', 'inproc://b'] } })
 * zconfig.put(config, 'server/name', 'Ada')
 * zconfig.get(config, '/server/port') // '5555'
 * for (const { item, depth } of zconfig.walk(config)) console.log(depth, zconfig.name(item))
 * zconfig.strSave(config) // 'server\n    port = "5555"\n …'
 * zconfig.destroy(config)
 * ```
 *
 * @module
 */

import { integer, text } from '../common/arguments.ts'
import { checkFormat } from '../common/c-arguments.ts'
import { destroyHandle } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { checkNewChild } from './edit.ts'
import { type Zconfig, zconfigKind } from './kind.ts'
import { checkComment, checkLine, checkName, checkValue } from './rules.ts'
import {
  adoptTree,
  appendItem,
  borrowItem,
  borrowItemOrNull,
  depthOf,
  pointer,
  readComments,
  setItemValue,
} from './tree.ts'

export { dup, put, remove, removeSubtree } from './edit.ts'
export { filename, hasChanged, load, reload, save } from './file.ts'
export type { Zconfig } from './kind.ts'
export { type ConfigInput, type ConfigValue, fromObject, toObject } from './object.ts'
export { chunkLoad, chunkSave, fprint, print, strLoad, strSave } from './text.ts'
export { child, execute, next, type Visit, walk } from './walk.ts'
export { create as new }

/**
 * Appends a new item to `parent` and returns it (borrowed). Without `parent`, creates the root of a new tree
 * (which the caller owns).
 *
 * C: `zconfig_new`
 * @param name - Letters, digits and `$-_@.&+/`. The name of a root is not saved.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for an invalid name; {@link CzmqError} `EMSGSIZE` for more than
 *   20000 items.
 */
function create(name: string, parent: Zconfig | null = null): Zconfig {
  const checked = checkName('name', name)
  if (parent === null) return adoptTree(C.zconfig_new(checked, null), 0)
  const item = pointer(parent, 'parent')
  checkNewChild(parent, checked)
  return borrowItem(parent, appendItem(parent, item, checked, 'zconfig_new'), 1)
}

/**
 * Destroys a tree, and invalidates the handles of its items. Further calls do nothing.
 *
 * C: `zconfig_destroy`
 * @throws {@link CzmqError} `ERR_CZMQ_BORROWED` for an item below a root; see {@link remove}.
 */
export function destroy(self: Zconfig | null): void {
  destroyHandle(zconfigKind, self)
}

/**
 * Returns the name of an item. The root of a loaded tree is named `'root'`.
 *
 * C: `zconfig_name`
 */
export function name(self: Zconfig): string {
  return C.zconfig_name(pointer(self)) ?? ''
}

/**
 * Sets the name of an item.
 *
 * C: `zconfig_set_name`
 * @param name - Letters, digits and `$-_@.&+/`.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for an invalid name.
 */
export function setName(self: Zconfig, name: string): void {
  const item = pointer(self)
  const checked = checkName('name', name)
  if (depthOf(self) > 0) checkLine(depthOf(self), checked, C.zconfig_value(item))
  C.zconfig_set_name(item, checked)
}

/**
 * Returns the value of an item, or `null` if it has none. An item that was loaded without a value has an
 * empty string.
 *
 * C: `zconfig_value`
 */
export function value(self: Zconfig): string | null {
  return C.zconfig_value(pointer(self))
}

/**
 * Sets the value of an item.
 *
 * C: `zconfig_set_value`
 * @param value - One line, or `null` for no value. It is never treated as a format string.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` if the value has a line break, has both kinds of quotes and needs
 *   quoting, or makes the line longer than 1024 bytes.
 */
export function setValue(self: Zconfig, value: string | null): void
export function setValue(self: Zconfig, value: string | null, ...extra: unknown[]): void {
  checkFormat('zconfig.setValue(item, value)', value, extra)
  const item = pointer(self)
  const checked = checkValue('value', value)
  if (depthOf(self) > 0) checkLine(depthOf(self), name(self), checked)
  setItemValue(item, checked)
}

/**
 * Returns the item at a path, or `null` if there is none. If siblings share a name, the first is used. The
 * result is borrowed.
 *
 * C: `zconfig_locate`
 * @param path - Names separated by `/`, for example `'/curve/secret-key'`.
 */
export function locate(self: Zconfig, path: string): Zconfig | null {
  const item = pointer(self)
  const checked = text('path', path)
  const levels = checked.replace(/^\//, '').split('/').length
  return borrowItemOrNull(self, C.zconfig_locate(item, checked), levels)
}

/**
 * Returns the value of the item at a path.
 *
 * C: `zconfig_get`
 * @param path - As for {@link locate}.
 * @param defaultValue - The result when there is no such item.
 */
export function get(self: Zconfig, path: string, defaultValue: string | null = null): string | null {
  const item = pointer(self)
  const checked = defaultValue === null ? null : text('defaultValue', defaultValue)
  return C.zconfig_get(item, text('path', path), checked)
}

/**
 * Follows the last child `level` times, and returns that item, or `null` if there is none. The result is
 * borrowed.
 *
 * C: `zconfig_at_depth`
 * @param level - 0 is the item itself.
 */
export function atDepth(self: Zconfig, level: number): Zconfig | null {
  const item = pointer(self)
  const levels = integer('level', level, 0)
  return borrowItemOrNull(self, C.zconfig_at_depth(item, levels), levels)
}

/**
 * Returns the comments of an item. The root of a loaded tree has all comments that start a line.
 *
 * C: `zconfig_comments`
 */
export function comments(self: Zconfig): string[] {
  return readComments(pointer(self))
}

/**
 * Adds a comment line, which is saved before the item.
 *
 * C: `zconfig_set_comment`
 * @param comment - The text after the `#`, or `null` to remove all comments. It is never treated as a format
 *   string.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for a line break, or more than 1023 bytes.
 */
export function setComment(self: Zconfig, comment: string | null): void
export function setComment(self: Zconfig, comment: string | null, ...extra: unknown[]): void {
  checkFormat('zconfig.setComment(item, comment)', comment, extra)
  const item = pointer(self)
  const checked = checkComment('comment', comment)
  if (checked === null) C.zconfig_set_comment(item, null)
  else C.zconfig_set_comment(item, '%s', checked)
}
