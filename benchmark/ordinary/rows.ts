// The rows of the ordinary benchmark, by their titles.

import type * as Czmq from 'czmq'
import {
  connectAndClose,
  createOrder,
  dealer,
  type Library,
  pipeline,
  publishing,
  type Row,
  requests,
  TIMEOUT_MS,
  WITH_CURVE,
  withStorage,
} from './programs.ts'

const KIB = 1024
const MIB = 1024 * KIB
const CONCURRENT_SENDS = 5000

const LONG_TEXT = JSON.stringify(Array.from({ length: 1100 }, (_, id) => createOrder(id)))
const AS_TEXT = { read: ([frame]: Buffer[]) => String(frame) }
const AS_JSON = { read: ([frame]: Buffer[]): unknown => JSON.parse(String(frame)) }

function createLine(id: number): string {
  return `2026-01-01T00:00:00Z worker ${id} has finished its task, and waits for another`
}

function reuseBuffer(size: number): () => Buffer {
  const data = Buffer.alloc(size, 1)
  return () => data
}

async function sendWithOptions({ isCzmq }: Library, push: Czmq.Push, count: number): Promise<void> {
  const { signal } = new AbortController()
  for (let id = 0; id < count; id++)
    await (isCzmq ? push.send(createLine(id), { timeout: TIMEOUT_MS, signal }) : push.send(createLine(id)))
}

async function sendConcurrently(_: Library, push: Czmq.Push, count: number): Promise<void> {
  for (let sent = 0; sent < count; sent += CONCURRENT_SENDS)
    await Promise.all(Array.from({ length: CONCURRENT_SENDS }, (_, id) => push.send(createLine(id))))
}

/** The published rows. */
export const ROWS: Readonly<Record<string, Row>> = {
  'strings of 80 B': pipeline(30_000, createLine, AS_TEXT),
  'JSON of 100 B': pipeline(20_000, (id) => JSON.stringify(createOrder(id)), AS_JSON),
  'buffers of 8 KiB': pipeline(8000, reuseBuffer(8 * KIB)),
  'strings of 100 KB': pipeline(600, () => LONG_TEXT, AS_TEXT),
  'strings through a `Proxy`': pipeline(20_000, createLine, { ...AS_TEXT, hasProxy: true }),
  'ROUTER/DEALER, 3 frames, 100 in flight': dealer(1000, 100),
  'PUB to 100 subscribers, one by one': publishing(2, 1),
  'CURVE, 1 KiB': pipeline(12_000, reuseBuffer(KIB), WITH_CURVE),
  'REQ/REP, new socket for every request': requests({ hasSocketPerRequest: true }),
  'new socket, connect and close': connectAndClose(),
}

/** Further rows, which show whether an option or a size is unexpectedly slow. */
export const VARIANTS: Readonly<Record<string, Row>> = {
  '20 frames of 32 B': pipeline(4000, () => new Array<Buffer>(20).fill(Buffer.alloc(32))),
  'buffers of 1 MiB': pipeline(100, reuseBuffer(MIB)),
  'buffers of 1 MiB, high-water marks of 4': pipeline(100, reuseBuffer(MIB), {
    server: { receiveHighWaterMark: 4 },
    client: () => ({ sendHighWaterMark: 4 }),
  }),
  '`Promise.all` of 5,000 sends': pipeline(20_000, createLine, {
    sendAll: sendConcurrently,
    // zeromq.js allows overlapping sends only if they never wait
    client: ({ isCzmq }) => ({ sendHighWaterMark: 0, ...(!isCzmq && { sendTimeout: 0 }) }),
  }),
  'strings, timeout and signal on every send': pipeline(30_000, createLine, {
    ...AS_TEXT,
    sendAll: sendWithOptions,
    client: ({ isCzmq }) => (isCzmq ? {} : { sendTimeout: TIMEOUT_MS }),
  }),
  'strings, `AsyncLocalStorage`': withStorage(pipeline(20_000, createLine, AS_TEXT)),
  'REQ/REP, `AsyncLocalStorage`': withStorage(requests()),
  'PUB to 100 subscribers, bursts of 50': publishing(50, 50),
  'CURVE, 32 B': pipeline(30_000, reuseBuffer(32), WITH_CURVE),
  'CURVE, new socket for every request': requests({ ...WITH_CURVE, hasSocketPerRequest: true }),
}
