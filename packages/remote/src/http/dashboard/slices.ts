// The gateway filters long lists and sends one page of them, so that the browser's work does not grow with their length.

import type { Slice } from './views.ts'

/** The rows of a page. */
const LIMIT = 50

/** Returns a test for texts in lower case: they must contain each word of the query's `filter`. */
export function filterOf(query: URLSearchParams): (text: string) => boolean {
  const words = (query.get('filter') ?? '').toLowerCase().split(/\s+/)
  return (text) => words.every((each) => text.includes(each))
}

/** The page that contains the query's `offset`; the last one if the list has become shorter. */
export function sliceOf<Item, Row>(
  items: readonly Item[],
  query: URLSearchParams,
  rowOf: (item: Item) => Row,
): Slice<Row> {
  const wanted = Math.max(0, Math.min(Number(query.get('offset')) || 0, items.length - 1))
  const offset = wanted - (wanted % LIMIT)
  return { rows: items.slice(offset, offset + LIMIT).map(rowOf), offset, limit: LIMIT, total: items.length }
}

const collator = new Intl.Collator('en', { numeric: true })

/** Orders names as people do: `worker/2` before `worker/10`. */
export const compareNames: (one: string, other: string) => number = collator.compare
