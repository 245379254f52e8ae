import assert from 'node:assert/strict'
import { curveKeyPair, Pull, Push } from '../../src/index.ts'
import { Forwarder, mapChunks } from '../helpers/forwarder.ts'
import { Random, SEED } from '../helpers/random.ts'
import { closeAll, eventsOf, open, upTo } from '../sockets/ends.ts'

const COMMAND = '\x07MESSAGE'
/** The command's name, the nonce, the MAC and the flags. */
const OVERHEAD = 33

const { publicKey, secretKey } = curveKeyPair()

/** Returns a function for `mapChunks` that flips one bit of the first MESSAGE, or none. */
function flipInMessage(bit: number | null): (chunk: Buffer) => Buffer {
  let seen = Buffer.alloc(0)
  return (chunk) => {
    const offset = seen.length
    seen = Buffer.concat([seen, chunk])
    const start = seen.indexOf(COMMAND, 0, 'latin1')
    if (bit === null || start < 0) return chunk
    const index = start + (bit >> 3) - offset
    if (index >= 0 && index < chunk.length) chunk.writeUInt8(chunk.readUInt8(index) ^ (1 << (bit % 8)), index)
    return chunk
  }
}

/** Sends one frame through a forwarder. Resolves to what the server received, or to null if it refused it. */
async function transmit(frame: Buffer, bit: number | null): Promise<Buffer | null> {
  const pull = open(new Pull({ curveServer: true, curveSecretKey: secretKey }))
  const push = open(
    new Push({ curveServerKey: publicKey, curvePublicKey: publicKey, curveSecretKey: secretKey }),
  )
  const forwarder = new Forwarder(await pull.bind('tcp://127.0.0.1:*'))
  forwarder.through = (direction) => (direction === 'toBackend' ? mapChunks(flipInMessage(bit)) : undefined)
  const refused = new AbortController()
  eventsOf(pull).once('handshake:error:protocol', () => refused.abort())
  try {
    push.connect(await forwarder.start())
    await push.send(frame)
    return (await pull.receive({ signal: refused.signal }))[0] ?? Buffer.alloc(0)
  } catch (error) {
    if (!refused.signal.aborted) throw error
    return pull.tryReceive()?.[0] ?? null
  } finally {
    closeAll()
    forwarder.close()
  }
}

describe('a CURVE frame with a flipped bit', () => {
  const random = new Random(SEED)

  it('is refused, whichever bit of a short frame it is', async () => {
    const frame = random.bytes(4)
    assert.deepEqual(await transmit(frame, null), frame)
    for (const bit of upTo(8 * (OVERHEAD + frame.length)))
      assert.equal(await transmit(frame, bit), null, `bit ${bit}`)
  })

  for (const size of [1024, 8192, 70_000])
    it(`is refused if it has ${size} bytes`, async () => {
      const frame = random.bytes(size)
      const bitCount = 8 * (OVERHEAD + size)
      assert.deepEqual(await transmit(frame, null), frame)
      for (const bit of [8 * OVERHEAD, bitCount - 1, ...upTo(10).map(() => random.below(bitCount))])
        assert.equal(await transmit(frame, bit), null, `bit ${bit}`)
    })
})
