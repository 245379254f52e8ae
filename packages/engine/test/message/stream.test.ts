import { deepEqual, equal, throws } from 'node:assert/strict'
import type { IncomingMessage, OutgoingMessage } from '../../src/message/message.ts'
import { MessageReader } from '../../src/message/reader.ts'
import { pack } from '../../src/message/writer.ts'

/** Numbers from 0 to 1, the same in each run: mulberry32. */
function random(seed: number): () => number {
  let state = seed
  return () => {
    state = (state + 0x6d2b79f5) | 0
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state)
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32
  }
}

/** Frame sizes: mostly small, and some around the thresholds at which frames are handled differently. */
const SIZES = [0, 1, 7, 8, 100, 5000, 16_383, 16_384, 65_535, 65_536, 200_000]

function messageOf(next: () => number): OutgoingMessage {
  const pick = () => SIZES[Math.floor(next() ** 3 * SIZES.length)] ?? 0
  const bytes = () => new Uint8Array(pick()).fill(next() * 256)
  const text = next() < 0.5 ? 'é✓'.repeat(pick() / 5) : new Uint8Array(pick()).fill(65)
  return {
    kind: Math.floor(next() * 24),
    task: Math.floor(next() * 2 ** 53),
    body: text,
    frames: Array.from({ length: Math.floor(next() * 4) }, bytes),
    time: next() * 1000,
    engine: Math.floor(next() * 10),
  }
}

function expected({ kind, task, body, frames = [], time = 0, engine = 0 }: OutgoingMessage): IncomingMessage {
  return {
    kind,
    task,
    time,
    engine,
    frames: [Buffer.from(body as string), ...frames.map((each) => Buffer.from(each))],
  }
}

function readInPieces(stream: Buffer, next: () => number): IncomingMessage[] {
  const reader = new MessageReader()
  const found: IncomingMessage[] = []
  for (let at = 0; at < stream.length; ) {
    const size = Math.ceil(next() ** 4 * 100_000)
    // Give each chunk its own memory, as a socket does
    found.push(...reader.read(Buffer.from(stream.subarray(at, at + size))))
    at += size
  }
  return found
}

describe('a stream of messages', () => {
  it('is parsed regardless of chunk boundaries', () => {
    for (let seed = 1; seed <= 60; seed++) {
      const next = random(seed)
      const messages = Array.from({ length: 12 }, () => messageOf(next))
      const stream = Buffer.concat(messages.flatMap(pack))
      const found = readInPieces(stream, next)
      equal(found.length, messages.length, `seed ${seed}`)
      for (const [index, message] of messages.entries())
        deepEqual(found[index], expected(message), `seed ${seed}`)
    }
  })

  it('is read byte by byte', () => {
    const message = { kind: 2, task: 5, body: '[1,[]]', frames: [new Uint8Array([1, 2, 3])] }
    const reader = new MessageReader()
    const found = [...Buffer.concat([...pack(message), ...pack(message)])].flatMap((byte) =>
      reader.read(Buffer.of(byte)),
    )
    deepEqual(found, [expected(message), expected(message)])
  })

  it('does not lose the messages after a large message', () => {
    const large = { kind: 2, task: 1, body: 'null', frames: [new Uint8Array(300_000)] }
    const small = { kind: 3, task: 2, body: 'null' }
    const stream = Buffer.concat([...pack(large), ...pack(small), ...pack(small)])
    const reader = new MessageReader()
    deepEqual(reader.read(stream.subarray(0, 100_000)), [])
    deepEqual(reader.read(stream.subarray(100_000)), [large, small, small].map(expected))
  })

  it('is rejected if it is malformed', () => {
    throws(
      () => new MessageReader().read(Buffer.from('a line that native code has printed, longer than a head')),
      /damaged/,
    )
  })
})
