// The results that pages outside this folder quote.

import { type Cell, readCell, readPage } from './results.ts'

/** The ratios, by the name that follows "times the rate of" in a page. */
const RATIOS: Record<string, Cell> = {
  'zeromq.js': ['benchmark/README.md', 'both-ends', '32 B', '÷ zeromq.js'],
  'grpc-js': ['benchmark/remote/README.md', 'encrypted', '64 calls in flight', '÷ gRPC'],
}

/** The pages that quote a ratio in a headline, a phrase such as "5 times the rate of zeromq.js". */
export const HEADLINE_PAGES = ['README.md', 'packages/remote/README.md']

/** Matches the amount in a headline, and captures the peer's name. */
export const HEADLINE =
  /(?:several|(?:about\s+|[\d.]+\s+to\s+)?[\d.]+)(?=\s+times\s+the\s+rate\s+of\s+\[?(zeromq\.js|grpc-js))/g

/**
 * Describes a ratio by the range of its runs, in whole numbers. Returns "several" if the table gives no
 * range.
 */
export function describeRatio([median, ...spread]: [number, ...number[]]): string {
  if (median < 2.5) throw new Error(`A ratio of ${median} is too low for whole numbers. Reword its headline`)
  const [low, high] = spread.map(Math.round)
  if (low === undefined) return 'several'
  return low === high ? `about ${low}` : `${low} to ${high}`
}

/** Returns a page's text, with headlines that match the published tables. */
export function renewHeadlines(page: string): string {
  return readPage(page).replace(HEADLINE, (amount, peer: string) => {
    const cell = RATIOS[peer]
    return cell ? describeRatio(readCell(cell)) : amount
  })
}
