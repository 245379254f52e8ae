import assert from 'node:assert/strict'
import { HEADLINE, HEADLINE_PAGES, renewHeadlines } from '../../benchmark/pages/headlines.ts'
import { type Cell, readCell, readPage } from '../../benchmark/pages/results.ts'

const COMPARISON = 'docs/guide/comparison.md'
const ENGINE = 'packages/engine/README.md'

const zeromq = (table: string, row: string): Cell => ['benchmark/README.md', table, row, '÷ zeromq.js']
const engines = (table: string, row: string): Cell => ['benchmark/engine/README.md', table, row, '÷ other']
const capnWeb = (row: string): Cell => ['benchmark/remote/README.md', 'encrypted', row, "÷ Cap'n Web"]
const MANY_TASKS = engines('node', '`run`, many at once, beside piscina')
const SEQUENTIAL_TASKS = engines('node', '`run`, sequential, beside piscina')
const QUEUE = engines('queue', 'a durable queue, beside BullMQ')

const isSeveral = (ratio: number) => ratio >= 3
const isTwice = (ratio: number) => ratio >= 2
const isFaster = (ratio: number) => ratio > 1.2
const isBetween = (low: number, high: number) => (ratio: number) => ratio >= low && ratio <= high
const isClose = isBetween(0.7, 1.4)
const isSlower = (ratio: number) => ratio < 1

const CLAIMS: [page: string, words: string, ratio: Cell, holds: (ratio: number) => boolean][] = [
  ['README.md', 'For 1 MiB, the two are close', zeromq('both-ends', '1 MiB'), isClose],
  ['README.md', 'Round trips are 1.4 to 5 times as fast', zeromq('round-trip', 'czmq'), isBetween(1.4, 5)],
  ['README.md', 'creates sockets faster', zeromq('ordinary', 'new socket, connect and close'), isSlower],
  ['README.md', 'ahead when sending 1 MiB', zeromq('large', '1 MiB, a new buffer each time'), isSlower],
  ['README.md', 'to a fast receiver', zeromq('large', '1 MiB, the same buffer'), isSlower],
  [ENGINE, 'run faster than with piscina', MANY_TASKS, isFaster],
  [ENGINE, 'one after the other more slowly', SEQUENTIAL_TASKS, isSlower],
  [COMPARISON, 'several times as fast', zeromq('both-ends', '32 B'), isSeveral],
  [COMPARISON, 'Encrypted calls are about as fast', capnWeb('sequential calls, idle cores'), isClose],
  [COMPARISON, 'Its streams and binary data are at least twice', capnWeb('stream items'), isTwice],
  [COMPARISON, 'binary data are at least twice', capnWeb('attachments of 1 MiB, 8 in flight'), isTwice],
  [COMPARISON, 'has piscina ahead', SEQUENTIAL_TASKS, isSlower],
  [COMPARISON, "[several times BullMQ's rate]", QUEUE, isSeveral],
]

describe('the published benchmark results', () => {
  for (const page of HEADLINE_PAGES)
    it(`match the headlines in ${page} (update them with npm run benchmark -- --chart)`, () => {
      assert.ok(readPage(page).match(HEADLINE), 'the page has no headline')
      assert.equal(readPage(page), renewHeadlines(page))
    })

  for (const [page, words, cell, holds] of CLAIMS)
    it(`support "${words}" in ${page}`, () => {
      assert.ok(readPage(page).replace(/\s+/g, ' ').includes(words), 'the page does not have these words')
      const [ratio] = readCell(cell)
      assert.ok(holds(ratio), `the ratio of "${cell[2]}" is ${ratio}`)
    })
})
