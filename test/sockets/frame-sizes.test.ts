// libzmq writes and reads in batches of 8 KiB, and the native packages patch that code. Small system buffers
// force partial writes.

import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { curveKeyPair, Pull, Push } from '../../src/index.ts'
import { closeAll, join, open } from './ends.ts'

const SIZES = [0, 255, 256, 8182, 8183, 8184, 8191, 8192, 8193, 16_375, 65_536, 300_000]
const NOISE = createHash('shake256', { outputLength: 2 ** 19 }).digest()
/** One two-frame message for each pair of sizes. */
const MESSAGES = SIZES.flatMap((first) => SIZES.map((second) => [first, second])).map((sizes, index) =>
  sizes.map((size) => NOISE.subarray(index, index + size)),
)

async function expectMessages(pull: Pull, messages: Buffer[][]): Promise<void> {
  for (const expected of messages) {
    const frames = await pull.receive()
    const isSame = frames.length === 2 && frames.every((frame, index) => expected[index]?.equals(frame))
    assert.ok(isSame, `frames of ${expected.map(({ length }) => length).join(' and ')} bytes`)
  }
}

function secure(server: Pull, client: Push): void {
  const { publicKey, secretKey } = curveKeyPair()
  Object.assign(server, { curveServer: true, curveSecretKey: secretKey })
  Object.assign(client, { curveServerKey: publicKey, curvePublicKey: publicKey, curveSecretKey: secretKey })
}

describe('frames near or above the batch size', () => {
  let push: Push
  let pull: Pull

  beforeEach(() => {
    push = open(new Push({ sendBufferSize: 65_536 }))
    pull = open(new Pull({ receiveHighWaterMark: 4 }))
  })

  afterEach(closeAll)

  for (const transport of ['tcp', 'ipc'] as const) {
    it(`arrive unchanged when sent in bulk over ${transport}`, async () => {
      await join(pull, push, transport)
      await Promise.all([push.sendMany(MESSAGES), expectMessages(pull, MESSAGES)])
    })

    it(`arrive without waiting for a following message, over ${transport}`, async () => {
      await join(pull, push, transport)
      for (const message of MESSAGES) await Promise.all([push.send(message), expectMessages(pull, [message])])
    })
  }

  it('arrive as UTF-8 if they are strings that were queued before a peer connected', async () => {
    // From 64 KiB on, a string is encoded into a block of the pool
    const texts = [65_535, 65_536, 131_072].flatMap((size) =>
      ['x', '\0', '€', '😀', '\ud800'].map((last) => 'a'.repeat(size - Buffer.byteLength(last)) + last),
    )
    const messages = texts.map((text) => [text, text.slice(1)])
    const sending = push.sendMany(messages)
    await join(pull, push)
    const expected = messages.map((frames) => frames.map((text) => Buffer.from(text)))
    await Promise.all([sending, expectMessages(pull, expected)])
  })

  it('arrive unchanged with CURVE, between heartbeats', async () => {
    secure(pull, push)
    pull.receiveHighWaterMark = 0
    for (const each of [push, pull]) Object.assign(each, { heartbeatInterval: 1, heartbeatTimeout: 60_000 })
    await join(pull, push)
    await Promise.all([push.sendMany(MESSAGES), expectMessages(pull, MESSAGES)])
  })
})
