// The gateway filters long lists and sends one page of them, so that the browser's work does not grow with
// their length.

import { type Slice, STATES, type State } from './views.ts'

const PAGE_SIZE = 50

/**
 * Returns a predicate that tests whether a row's lower-case text contains every word of the query's `filter`. If the
 * row has a state, a word such as "up" matches only that state, and not a name such as "backup".
 */
export function createFilter(query: URLSearchParams): (text: string, state?: State) => boolean {
  const words = (query.get('filter') ?? '').toLowerCase().split(/\s+/)
  const isState = (word: string): boolean => STATES.some((each) => each === word)
  return (text, state) =>
    words.every((each) =>
      state && isState(each) ? each === state : text.includes(each) || state?.startsWith(each),
    )
}

/** Returns the page that contains the query's `offset`, or the last page if the list has shrunk. */
export function paginate<Item, Row>(
  items: readonly Item[],
  query: URLSearchParams,
  rowOf: (item: Item) => Row,
): Slice<Row> {
  const requestedOffset = Math.max(0, Math.min(Number(query.get('offset')) || 0, items.length - 1))
  const offset = requestedOffset - (requestedOffset % PAGE_SIZE)
  return {
    rows: items.slice(offset, offset + PAGE_SIZE).map(rowOf),
    offset,
    limit: PAGE_SIZE,
    total: items.length,
  }
}

const collator = new Intl.Collator('en', { numeric: true })

/** Compares names in natural order: `worker/2` before `worker/10`. */
export const compareNames: (one: string, other: string) => number = collator.compare
