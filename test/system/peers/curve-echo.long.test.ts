// The patched libzmq makes CURVE's boxes, and reads and writes backlogs, in its own way. Other builds must agree.

import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { curveKeyPair, Dealer } from '../../../src/index.ts'
import { describeWith } from '../../helpers/describe-with.ts'
import { Random, SEED } from '../../helpers/random.ts'
import { itIf } from '../../helpers/skip.ts'
import { closeAll, open, upTo } from '../../sockets/ends.ts'
import { findPython, Program } from './program.ts'

const { publicKey, secretKey } = curveKeyPair()
const NOISE = createHash('shake256', { outputLength: 2 ** 20 }).digest()
const python = findPython()

/** Returns a message of each size up to 1,100 bytes, and then runs of messages with frames of similar sizes. */
function createMessages(): Buffer[][] {
  const random = new Random(SEED)
  const createFrame = (size: number) => NOISE.subarray(random.below(2 ** 19)).subarray(0, size)
  const runs = upTo(60).flatMap(() => {
    const limit = random.pick(40, 600, 3000, 9000, 40_000, 140_000)
    return upTo(50).map(() => upTo(1 + random.below(3)).map(() => createFrame(random.below(limit))))
  })
  return [...upTo(1100).map((size) => [createFrame(size)]), ...runs]
}

async function expectEchoes(address: string): Promise<void> {
  const dealer = open(
    new Dealer({ curveServerKey: publicKey, curvePublicKey: publicKey, curveSecretKey: secretKey }),
  )
  dealer.connect(address)
  const messages = createMessages()
  const receiveAll = async () => {
    for (const [index, expected] of messages.entries()) {
      const frames = await dealer.receive()
      const isSame = frames.every((frame, part) => expected[part]?.equals(frame))
      assert.ok(isSame && frames.length === expected.length, `message ${index}`)
    }
  }
  await Promise.all([dealer.sendMany(messages), receiveAll()])
}

function loadZeromq(): typeof import('zeromq') | null {
  try {
    return createRequire(import.meta.url)('zeromq') as typeof import('zeromq')
  } catch {
    return null
  }
}

describe('random messages with CURVE', () => {
  const zeromq = loadZeromq()

  afterEach(closeAll)

  itIf('zeromq.js with CURVE', zeromq?.capability.curve === true)(
    'are echoed byte for byte by zeromq.js',
    async () => {
      assert.ok(zeromq)
      const echo = new zeromq.Dealer({ curveServer: true, curveSecretKey: secretKey, linger: 0 })
      await echo.bind('tcp://127.0.0.1:*')
      const echoing = (async () => {
        for await (const frames of echo) await echo.send(frames)
      })()
      await Promise.all([expectEchoes(String(echo.lastEndpoint)).finally(() => echo.close()), echoing])
    },
  )

  describeWith('Python with the package zmq', python !== null, 'and pyzmq', () => {
    it('are echoed byte for byte', async () => {
      const echo = new Program(python ?? '', [join(import.meta.dirname, 'peer.py'), 'echo', secretKey])
      try {
        await expectEchoes(await echo.waitForLine())
      } finally {
        await echo.end()
      }
    })
  })
})
