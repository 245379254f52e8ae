import assert from 'node:assert/strict'
import { type Cell, readCell, readPage } from '../../benchmark/pages/results.ts'

const COMPARISON = 'docs/guide/comparison.md'
const REMOTE = 'packages/remote/README.md'
const ENGINE = 'packages/engine/README.md'

const zeromq = (table: string, row: string): Cell => ['benchmark/README.md', table, row, '÷ zeromq.js']
const engines = (table: string, row: string): Cell => ['benchmark/engine/README.md', table, row, '÷ other']
const capnWeb = (row: string): Cell => ['benchmark/remote/README.md', 'encrypted', row, "÷ Cap'n Web"]
const grpc = (row: string): Cell => ['benchmark/remote/README.md', 'encrypted', row, '÷ gRPC']
const MANY_TASKS = engines('node', '`run`, many at once, beside piscina')
const SEQUENTIAL_TASKS = engines('node', '`run`, sequential, beside piscina')
const QUEUE = engines('queue', 'a durable queue, beside BullMQ')

const SMALL_STREAMS = [
  zeromq('both-ends', '1 KiB'),
  zeromq('ordinary', 'strings of 80 B'),
  zeromq('ordinary', 'JSON of 100 B'),
  zeromq('ordinary', 'strings through a `Proxy`'),
  zeromq('ordinary', 'ROUTER/DEALER, 3 frames, 100 in flight'),
]

const isAtLeast = (low: number) => (ratio: number) => ratio >= low
const isSeveral = isAtLeast(3)
const isTwice = isAtLeast(2)
const isFaster = (ratio: number) => ratio > 1.2
const isClose = (ratio: number) => ratio >= 0.7 && ratio <= 1.4
const isSlower = (ratio: number) => ratio < 1

type Claim = [page: string, words: string, ratio: Cell, holds: (ratio: number) => boolean]

const CLAIMS: Claim[] = [
  ...SMALL_STREAMS.map((cell): Claim => ['README.md', 'twice the rate of zeromq.js or more', cell, isTwice]),
  ['README.md', 'at least four times the rate', zeromq('both-ends', '32 B'), isAtLeast(4)],
  ['README.md', 'smaller with encryption', zeromq('ordinary', 'CURVE, 1 KiB'), isAtLeast(1)],
  ['README.md', 'many subscribers', zeromq('ordinary', 'PUB to 100 subscribers, one by one'), isAtLeast(1)],
  ...['README.md', REMOTE].flatMap((page): Claim[] => [
    [page, 'at least 1.5 times the rate', grpc('sequential calls, cores kept awake'), isAtLeast(1.5)],
    [page, 'at least 1.5 times the rate', grpc('sequential calls, idle cores'), isAtLeast(1.5)],
    [page, 'at least 7 times its rate', grpc('64 calls in flight'), isAtLeast(7)],
  ]),
  ['README.md', 'messages of 1 MiB, the two are close', zeromq('both-ends', '1 MiB'), isClose],
  ['README.md', 'Round trips are faster', zeromq('round-trip', 'czmq'), isFaster],
  ['README.md', 'about as fast if all cores are busy', zeromq('round-trip-busy', 'REQ/REP'), isClose],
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
  for (const [page, words, cell, holds] of CLAIMS)
    it(`support "${words}" in ${page} with the row "${cell[2]}"`, () => {
      assert.ok(readPage(page).replace(/\s+/g, ' ').includes(words), 'the page does not have these words')
      const [ratio] = readCell(cell)
      assert.ok(holds(ratio), `the ratio of "${cell[2]}" is ${ratio}`)
    })
})
