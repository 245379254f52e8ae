// Decides which values are sent by reference, independently of any connection. `reference-table.ts` holds the
// references of one connection.

import { membersOf } from '../../interface/expose.ts'
import { Encoder } from '../../protocol/encoder.ts'
import { MAX_VALUE_DEPTH, type References } from '../../protocol/type-codecs.ts'
import { isStream } from '../streams/stream-sources.ts'

/**
 * The table and id of the reference that a stub stands for. A stub is the local proxy of a peer's function or
 * object.
 */
interface StubOrigin {
  /** Null for a proxy of an interface. */
  table: References | null
  id: number
}

export const stubOrigins = new WeakMap<object, StubOrigin>()

/** Yields the references in an encoded value. */
export function* findReferences(json: unknown, depth: number = 0): Generator<Record<string, unknown>> {
  if (typeof json !== 'object' || json === null || depth > MAX_VALUE_DEPTH) return
  const { $: tag, v } = json as { $?: unknown; v?: unknown }
  if (tag === 'ref') yield (v ?? {}) as Record<string, unknown>
  // The tag "object" wraps an object that has its own key "$"
  else
    for (const each of Object.values(tag === 'object' ? (v ?? {}) : json))
      yield* findReferences(each, depth + 1)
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
