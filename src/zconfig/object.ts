import { CzmqError, invalidType, invalidValue } from '../common/errors.ts'
import { C } from '../raw/index.ts'
import type { Zconfig } from './kind.ts'
import { checkCount, checkLine, checkName, checkValue } from './rules.ts'
import { adoptTree, descendants, type Item, pointer, setItemValue } from './tree.ts'

/**
 * A tree as a plain value. A leaf is its string value, or `null` if it has none. An item with children is an
 * object, keyed by their names; children that share a name form an array. If such an item also has a
 * non-empty value, it is stored under the key `''`.
 */
export type ConfigValue = string | null | ConfigValue[] | { [name: string]: ConfigValue }

/** The input of {@link fromObject}, which also accepts numbers and booleans and converts them to strings. */
export type ConfigInput =
  | string
  | number
  | bigint
  | boolean
  | null
  | readonly ConfigInput[]
  | { readonly [name: string]: ConfigInput }

/** The key for the value of an item that has children. No item can have this name. */
const OWN_VALUE_KEY = ''

/** An item that is being converted to a plain value. */
interface PendingItem {
  value: string | null
  items: Map<string, PendingItem[]> | null
}

/**
 * Converts a tree to a plain value, without the name of `self`. {@link fromObject} restores the tree, except
 * for:
 *
 * - comments;
 * - the order of siblings, if names repeat or are integers;
 * - the difference between an empty value and no value, for an item with children.
 */
export function toObject(self: Zconfig): ConfigValue {
  const top = pointer(self)
  const drafts = new Map<Item, PendingItem>([[top, createPendingItem(top)]])
  const order: PendingItem[] = [drafts.get(top) as PendingItem]

  for (const { item, parent } of descendants(top)) {
    const draft = createPendingItem(item)
    const owner = drafts.get(parent) as PendingItem

    owner.items ??= new Map()
    const name = C.zconfig_name(item) ?? ''
    const sameName = owner.items.get(name)
    if (sameName) sameName.push(draft)
    else owner.items.set(name, [draft])

    drafts.set(item, draft)
    order.push(draft)
  }

  return buildValues(order, self.owner === null)
}

function createPendingItem(item: Item): PendingItem {
  return { value: C.zconfig_value(item), items: null }
}

/**
 * Builds the values from the leaves up, which avoids recursion. The root is an object even if it has no
 * children.
 */
function buildValues(order: readonly PendingItem[], isRoot: boolean): ConfigValue {
  const done = new Map<PendingItem, ConfigValue>()
  for (const draft of order.toReversed()) {
    const isTop = isRoot && draft === order[0]
    done.set(draft, draft.items === null && !isTop ? draft.value : buildObject(draft, done))
  }
  return done.get(order[0] as PendingItem) ?? null
}

function buildObject(
  { value, items }: PendingItem,
  done: ReadonlyMap<PendingItem, ConfigValue>,
): ConfigValue {
  const entries: [string, ConfigValue][] = value ? [[OWN_VALUE_KEY, value]] : []
  for (const [name, drafts] of items ?? []) {
    const values = drafts.map((each) => done.get(each) ?? null)
    entries.push([name, values.length === 1 ? (values[0] ?? null) : values])
  }
  return Object.fromEntries(entries)
}

/**
 * Creates a tree from a plain object, whose properties become the root's children. Numbers and booleans
 * become strings. The caller owns the result.
 *
 * @param object - An object in the form that {@link toObject} returns.
 * @throws TypeError `ERR_INVALID_ARG_TYPE` for an unsupported value at any depth; `ERR_INVALID_ARG_VALUE` for
 *   nested arrays, and for names and values that ZPL cannot represent.
 * @throws {@link CzmqError} `EMSGSIZE` for more than 20000 items.
 */
export function fromObject(object: { readonly [name: string]: ConfigInput }): Zconfig {
  if (!isPlainObject(object)) throw invalidType('object', 'an object', object)
  const planned = planItems(object)
  const root = C.zconfig_new('root', null)
  const made = new Map<PlannedItem, Item>()
  for (const each of planned) {
    const item = each.parent === null ? root : C.zconfig_new(each.name, made.get(each.parent) ?? root)
    made.set(each, item)
    setItemValue(item, each.value)
  }
  return adoptTree(root, planned.length - 1)
}

/** An item that has been validated but not yet created. */
interface PlannedItem {
  readonly name: string
  readonly parent: PlannedItem | null
  readonly depth: number
  readonly path: string
  value: string | null
}

/** Reads and validates the whole object before any C item is created, because a getter may throw. */
function planItems(object: object): PlannedItem[] {
  const root: PlannedItem = { name: 'root', parent: null, depth: 0, path: 'object', value: null }
  const planned = [root]
  const stack: [PlannedItem, unknown][] = [[root, object]]
  for (let next = stack.pop(); next; next = stack.pop()) {
    const [owner, value] = next
    if (!isPlainObject(value)) owner.value = checkItemValue(owner, value)
    else {
      const items = planChildren(owner, value)
      checkCount(planned.length + items.length - 1, 'zconfig_new')
      planned.push(...items.map(([item]) => item))
      stack.push(...items)
    }
  }
  return planned
}

function isPlainObject(value: unknown): value is object {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype === null || Object.getPrototypeOf(prototype) === null
}

function checkItemValue(owner: PlannedItem, value: unknown): string | null {
  const isPlain = ['string', 'number', 'bigint', 'boolean'].includes(typeof value)
  if (!isPlain && value !== null)
    throw invalidType(owner.path, 'a string, a number, a boolean, null or an object', value)
  const checked = checkValue(owner.path, value === null ? null : String(value))
  if (owner.depth > 0) checkLine(owner.depth, owner.name, checked)
  return checked
}

function planChildren(owner: PlannedItem, object: object): [PlannedItem, unknown][] {
  const items: [PlannedItem, unknown][] = []
  for (const [name, value] of Object.entries(object)) {
    const path = `${owner.path}.${name.slice(0, 100)}`
    if (name === OWN_VALUE_KEY) owner.value = checkItemValue({ ...owner, path }, value)
    else for (const each of toValueList(path, value)) items.push([item(owner, name, path), each])
  }
  return items
}

function toValueList(path: string, value: unknown): unknown[] {
  if (!Array.isArray(value)) return [value]
  if (value.length > 0xffff) throw new CzmqError('EMSGSIZE', 'EMSGSIZE: an array has too many items')
  const values = Array.from(value)
  if (values.some((each) => Array.isArray(each))) throw invalidValue(path, 'must not be an array of arrays')
  return values
}

function item(parent: PlannedItem, name: string, path: string): PlannedItem {
  const made = { name: checkName(path, name), parent, depth: parent.depth + 1, path, value: null }
  checkLine(made.depth, name, null)
  return made
}
