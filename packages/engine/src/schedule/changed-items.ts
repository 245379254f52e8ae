// Warns if a collection is emptied or refilled while a map or a submission reads it. A copy would not do:
// programs append to a work list, or empty it to stop. czmq's `sendMany` warns, too.

import { warnOnce } from '../common/warn-once.ts'

type Keyed = Set<unknown> | Map<unknown, unknown>

/**
 * Passes on the items of an array, Set or Map, and warns if it ends early or its last item was replaced. Any
 * other source is returned as it is.
 *
 * @param signal suppresses the warning once it is aborted
 */
export function watchItems<Source>(items: Source, signal?: AbortSignal): Source | Iterable<unknown> {
  if (Symbol.asyncIterator in Object(items)) return items
  if (Array.isArray(items)) return readArray(items, { size: items.length, last: items.at(-1), signal })
  if (!(items instanceof Set || items instanceof Map)) return items
  let last: unknown
  for (const key of items.keys()) last = key
  return readKeyed(items, { size: items.size, last, signal })
}

/** A collection's size and its last item or key, at the time of the call. */
interface Watch {
  size: number
  last: unknown
  signal: AbortSignal | undefined
}

function* readArray(items: readonly unknown[], { size, last, signal }: Watch): Generator<unknown> {
  let count = 0
  for (const item of items) {
    if (++count === size && !Object.is(item, last)) warnOfChange(signal)
    yield item
  }
  if (count < size) warnOfChange(signal)
}

function* readKeyed(items: Keyed, { size, last, signal }: Watch): Generator<unknown> {
  let count = 0
  let hasReadLast = size === 0
  for (const item of items) {
    count++
    hasReadLast ||= Object.is(items instanceof Map && Array.isArray(item) ? item[0] : item, last)
    yield item
  }
  if (count < size || !hasReadLast) warnOfChange(signal)
}

function warnOfChange(signal: AbortSignal | undefined): void {
  if (signal?.aborted) return
  warnOnce(
    'CZMQ_ENGINE_CHANGED_ITEMS',
    'A collection was changed while map, starmap or submit was reading it, so items may be missing or repeated. To reuse it, pass [...batch] or batch.splice(0). To stop the call, use a signal',
  )
}
