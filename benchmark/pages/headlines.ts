// The results that pages outside this folder quote.

import { type Cell, readCell, readPage } from './results.ts'

const zeromq = (table: string, row: string): Cell => ['benchmark/README.md', table, row, '÷ zeromq.js']
const grpc = (row: string): Cell => ['benchmark/remote/README.md', 'encrypted', row, '÷ gRPC']

/** The programs that a headline covers, by the name that follows "times the rate of" in a page. */
const RATIOS: Record<string, Cell[]> = {
  'zeromq.js': [
    zeromq('both-ends', '32 B'),
    zeromq('both-ends', '1 KiB'),
    zeromq('ordinary', 'strings of 80 B'),
    zeromq('ordinary', 'JSON of 100 B'),
    zeromq('ordinary', 'strings through a `Proxy`'),
    zeromq('ordinary', 'ROUTER/DEALER, 3 frames, 100 in flight'),
    zeromq('ordinary', 'PUB to 100 subscribers, one by one'),
    zeromq('ordinary', 'CURVE, 1 KiB'),
  ],
  'grpc-js': ['sequential calls, cores kept awake', 'sequential calls, idle cores', '64 calls in flight'].map(
    grpc,
  ),
}

/** The pages that quote a ratio in a headline, a phrase such as "5 times the rate of zeromq.js". */
export const HEADLINE_PAGES = ['README.md', 'packages/remote/README.md']

/** Matches the amount in a headline, and captures the peer's name. */
export const HEADLINE =
  /(?:about\s+|[\d.]+\s+to\s+)?[\d.]+(?=\s+times\s+the\s+rate\s+of\s+\[?(zeromq\.js|grpc-js))/g

/** Describes the range of several programs' ratios. Ratios from 3 on are rounded down to whole numbers. */
export function describeRatios(ratios: number[]): string {
  const rounded = ratios.map((ratio) => (ratio < 3 ? ratio : Math.floor(ratio)))
  const [low, high] = [Math.min(...rounded), Math.max(...rounded)]
  return low === high ? `about ${low}` : `${low} to ${high}`
}

/** Returns a page's text, with headlines that match the published tables. */
export function renewHeadlines(page: string): string {
  return readPage(page).replace(HEADLINE, (amount, peer: string) => {
    const cells = RATIOS[peer]
    return cells ? describeRatios(cells.map((cell) => readCell(cell)[0])) : amount
  })
}
