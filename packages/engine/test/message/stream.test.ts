import { deepEqual, equal, throws } from 'node:assert/strict'
import { Random } from '../../../../test/helpers/random.ts'
import type { IncomingMessage, OutgoingMessage } from '../../src/message/message.ts'
import { MessageReader } from '../../src/message/reader.ts'
import { pack } from '../../src/message/writer.ts'

/** Frame sizes: mostly small, and some around the thresholds at which frames are handled differently. */
const SIZES = [0, 1, 7, 8, 100, 5000, 16_383, 16_384, 65_535, 65_536, 200_000]

function createRandomMessage(random: Random): OutgoingMessage {
  const pick = () => SIZES[Math.floor(random.fraction() ** 3 * SIZES.length)] ?? 0
  const bytes = () => new Uint8Array(pick()).fill(random.fraction() * 256)
  const text = random.fraction() < 0.5 ? 'é✓'.repeat(pick() / 5) : new Uint8Array(pick()).fill(65)
  return {
    kind: Math.floor(random.fraction() * 24),
    task: Math.floor(random.fraction() * 2 ** 53),
    body: text,
    frames: Array.from({ length: Math.floor(random.fraction() * 4) }, bytes),
    time: random.fraction() * 1000,
    engine: Math.floor(random.fraction() * 10),
  }
}

function toExpectedMessage({
  kind,
  task,
  body,
  frames = [],
  time = 0,
  engine = 0,
}: OutgoingMessage): IncomingMessage {
  return {
    kind,
    task,
    time,
    engine,
    frames: [Buffer.from(body as string), ...frames.map((each) => Buffer.from(each))],
  }
}

function readInPieces(stream: Buffer, random: Random): IncomingMessage[] {
  const reader = new MessageReader()
  const found: IncomingMessage[] = []
  for (let at = 0; at < stream.length;) {
    const size = Math.ceil(random.fraction() ** 4 * 100_000)
    // Give each chunk its own memory, as a socket does
    found.push(...reader.read(Buffer.from(stream.subarray(at, at + size))))
    at += size
  }
  return found
}

describe('a stream of messages', () => {
  it('is parsed regardless of chunk boundaries', () => {
    for (let seed = 1; seed <= 60; seed++) {
      const random = new Random(seed)
      const messages = Array.from({ length: 12 }, () => createRandomMessage(random))
      const stream = Buffer.concat(messages.flatMap(pack))
      const found = readInPieces(stream, random)
      equal(found.length, messages.length, `seed ${seed}`)
      for (const [index, message] of messages.entries())
        deepEqual(found[index], toExpectedMessage(message), `seed ${seed}`)
    }
  })

  it('can be read one byte at a time', () => {
    const message = { kind: 2, task: 5, body: '[1,[]]', frames: [new Uint8Array([1, 2, 3])] }
    const reader = new MessageReader()
    const found = [...Buffer.concat([...pack(message), ...pack(message)])].flatMap((byte) =>
      reader.read(Buffer.of(byte)),
    )
    deepEqual(found, [toExpectedMessage(message), toExpectedMessage(message)])
  })

  it('does not lose the messages after a large message', () => {
    const large = { kind: 2, task: 1, body: 'null', frames: [new Uint8Array(300_000)] }
    const small = { kind: 3, task: 2, body: 'null' }
    const stream = Buffer.concat([...pack(large), ...pack(small), ...pack(small)])
    const reader = new MessageReader()
    deepEqual(reader.read(stream.subarray(0, 100_000)), [])
    deepEqual(reader.read(stream.subarray(100_000)), [large, small, small].map(toExpectedMessage))
  })

  it('is rejected if it is malformed', () => {
    throws(
      () => new MessageReader().read(Buffer.from('a line that native code has printed, longer than a head')),
      /damaged/,
    )
  })
})
