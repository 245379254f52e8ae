// Decides which values are sent by reference, independently of any connection. `reference-table.ts` holds the
// references of one connection.

import { types } from 'node:util'
import { isPlainPrototype } from '../../common/realms.ts'
import { membersOf } from '../../interface/expose.ts'
import { Encoder } from '../../protocol/encoder.ts'
import { codecFor, MAX_VALUE_DEPTH, type References } from '../../protocol/type-codecs.ts'
import { isStream } from '../streams/stream-iterators.ts'

/**
 * The table and id of the reference that a stub stands for. A stub is the local proxy of a peer's function or
 * object.
 */
interface StubOrigin {
  /**
   * The table of the connection on which the stub was received. Null if the proxy is not a stub, but stands for
   * an interface, which belongs to no connection.
   */
  table: { releaseOnce(stub: object): void; beginUse(stub: object): () => void } | null
  id: number
}

export const stubOrigins = new WeakMap<object, StubOrigin>()

/** Whether a value is a stub: the local proxy of a function or object that a peer has passed by reference. */
export function isStub(value: object): boolean {
  return Boolean(stubOrigins.get(value)?.table)
}

/** Yields the references in an encoded value. Parts that were decoded already are skipped. */
export function* findReferences(json: unknown, depth: number = 0): Generator<Record<string, unknown>> {
  if (typeof json !== 'object' || json === null || depth > MAX_VALUE_DEPTH) return
  if (!Array.isArray(json) && !isPlainPrototype(Object.getPrototypeOf(json) as object | null)) return
  const { $: tag, v } = json as { $?: unknown; v?: unknown }
  if (tag === 'ref') yield (v ?? {}) as Record<string, unknown>
  // The tag "object" wraps an object that has its own key "$"
  else
    for (const each of Array.isArray(json) ? json : Object.values(tag === 'object' ? (v ?? {}) : json))
      yield* findReferences(each, depth + 1)
}

/** Whether an encoded value contains a reference. */
export function hasReferences(json: unknown): boolean {
  return json !== undefined && findReferences(json).next().done !== true
}

/** Returns the parts of a value that are sent by reference. The value need not be serialisable. */
export function findByReference(value: unknown): object[] {
  const found: object[] = []
  let seen: Set<object> | undefined
  const visit = (each: object, depth: number): void => {
    const prototype = Object.getPrototypeOf(each) as object | null
    if (prototype !== null && !Array.isArray(each) && codecFor(prototype)) return
    if (!Array.isArray(each) && isReference(each)) return void found.push(each)
    const children = childrenOf(each, prototype)
    // Only a value that contains objects can be part of a cycle, so other values are not added to `seen`
    if (depth > MAX_VALUE_DEPTH || !children.some(isObject) || seen?.has(each)) return
    seen ??= new Set()
    seen.add(each)
    for (const child of children) if (isObject(child)) visit(child, depth + 1)
  }
  try {
    if (isObject(value)) visit(value, 0)
  } catch {
    // A getter has thrown. The encoder reports that if the value is sent
  }
  return found
}

const isObject = (value: unknown): value is object =>
  typeof value === 'function' || (typeof value === 'object' && value !== null)

function childrenOf(value: object, prototype: object | null): readonly unknown[] {
  if (Array.isArray(value)) return value
  if (isPlainPrototype(prototype)) return Object.values(value)
  if (types.isMap(value)) return [...value].flat(1)
  return types.isSet(value) ? [...value] : []
}

/** Whether the value as a whole is sent by reference. Its properties are not examined. */
export function isReference(value: object): boolean {
  return typeof value === 'function' || stubOrigins.has(value) || isStream(value) || membersOf(value) !== null
}

/** Whether any part of a value is sent by reference. */
export function containsReference(value: unknown): boolean {
  let found = false
  const send = (each: object): object | undefined => {
    if (!isReference(each)) return undefined
    found = true
    return {}
  }
  return canEncode(value, send) && found
}

/** Whether a value can be sent. */
export function isSendable(value: unknown): boolean {
  return canEncode(value, (each) => (isReference(each) ? {} : undefined))
}

function canEncode(value: unknown, send: References['send']): boolean {
  try {
    new Encoder({ send, receive: () => undefined }).encode(value)
    return true
  } catch {
    return false
  }
}

/**
 * Marks a proxy as the proxy of an interface. Unlike a stub, such a proxy does not belong to one connection.
 */
export function markInterfaceProxy(proxy: object): void {
  stubOrigins.set(proxy, { table: null, id: 0 })
}
