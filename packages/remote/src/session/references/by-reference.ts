// Decides which values are sent by reference. That is the same for all connections; `reference-table.ts` has
// the references of one.

import { membersOf } from '../../interface/expose.ts'
import { Encoder } from '../../protocol/encoder.ts'
import { DEEPEST, type References } from '../../protocol/type-codecs.ts'
import { isStream } from '../streams/stream-sources.ts'

/** The table and id of the reference that a stub stands for. */
interface Origin {
  /** Null for a proxy of an interface. */
  table: References | null
  id: number
}

export const origins = new WeakMap<object, Origin>()

/** Yields the references in an encoded value. */
export function* referencesIn(json: unknown, depth: number = 0): Generator<Record<string, unknown>> {
  if (typeof json !== 'object' || json === null || depth > DEEPEST) return
  const { $: tag, v } = json as { $?: unknown; v?: unknown }
  if (tag === 'ref') yield (v ?? {}) as Record<string, unknown>
  // The tag "object" wraps an object that has its own key "$"
  else
    for (const each of Object.values(tag === 'object' ? (v ?? {}) : json))
      yield* referencesIn(each, depth + 1)
}

/** Whether a value itself is sent by reference. */
export function isReference(value: object): boolean {
  return typeof value === 'function' || origins.has(value) || isStream(value) || membersOf(value) !== null
}

/** Whether any part of a value is sent by reference. */
export function goesByReference(value: unknown): boolean {
  let found = false
  const send = (each: object): object | undefined => {
    if (!isReference(each)) return undefined
    found = true
    return {}
  }
  return isEncoded(value, send) && found
}

/** Whether a value can be sent. */
export function canTravel(value: unknown): boolean {
  return isEncoded(value, (each) => (isReference(each) ? {} : undefined))
}

function isEncoded(value: unknown, send: References['send']): boolean {
  try {
    new Encoder({ send, receive: () => undefined }).encode(value)
    return true
  } catch {
    return false
  }
}

/** Marks a proxy as standing for an interface, and not for a reference of one connection. */
export function belongsElsewhere(proxy: object): void {
  origins.set(proxy, { table: null, id: 0 })
}
