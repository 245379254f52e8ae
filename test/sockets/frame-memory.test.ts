import assert from 'node:assert/strict'
import { Pull, Push } from '../../src/sockets/classes/index.ts'
import { absentPeer } from '../helpers/absent.ts'
import { closeAll, join, open, type Transport, upTo } from './ends.ts'

async function pipeline(transport: Transport): Promise<[Push, Pull]> {
  const [push, pull] = [open(new Push()), open(new Pull())]
  await join(pull, push, transport)
  return [push, pull]
}

describe('frame memory', () => {
  afterEach(closeAll)

  for (const transport of ['tcp', 'inproc'] as const) {
    it(`is not reused while a large frame is queued or referenced, over ${transport}`, async () => {
      const [push, pull] = await pipeline(transport)
      const sizeOf = (index: number) => (index % 3 === 0 ? 70_000 : 2 ** 20)
      const expected = (index: number) => Buffer.alloc(sizeOf(index), index)
      const reused = Buffer.alloc(2 ** 20)
      const kept = new Map<number, Buffer | undefined>()
      const sending = async () => {
        for (const index of upTo(200)) await push.send(reused.fill(index).subarray(0, sizeOf(index)))
      }
      const receiving = async () => {
        for (const index of upTo(200)) {
          const [frame] = await pull.receive()
          assert.ok(frame?.equals(expected(index)), `frame ${index}`)
          if (index % 10 === 0) kept.set(index, frame)
        }
      }
      await Promise.all([sending(), receiving()])
      for (const [index, frame] of kept) assert.ok(frame?.equals(expected(index)), `kept frame ${index}`)
    })
  }

  it('suffices to queue large frames up to the high-water mark without a peer', () => {
    const push = open(new Push({ sendHighWaterMark: 40 }))
    push.connect(absentPeer())
    const frame = Buffer.alloc(2 ** 20)
    assert.equal(upTo(50).filter(() => push.trySend(frame)).length, 40)
  })

  it('is shared between low-traffic sockets, but not with a busy socket', async () => {
    const [busyPush, busyPull] = await pipeline('inproc')
    const kept: Buffer[] = []
    for (const index of upTo(20)) {
      const [push, pull] = await pipeline('inproc')
      await push.send(String(index))
      kept.push(...(await pull.receive()))
      await busyPush.send(upTo(5).map(() => Buffer.alloc(4000)))
      await busyPull.receive()
    }
    assert.deepEqual(kept.map(Number), upTo(20))
    assert.ok(new Set(kept.map((frame) => frame.buffer)).size <= 4)
  })

  it('holds messages with any number of text, binary, empty and large frames', async () => {
    const [push, pull] = await pipeline('inproc')
    const kinds = ['é', Buffer.from('bytes'), '', Buffer.alloc(70_000, 'x')]
    for (const count of upTo(12)) {
      const message = upTo(count + 1).map((index) => kinds[index % kinds.length] ?? '')
      await push.send(message)
      assert.deepEqual((await pull.receive()).map(String), message.map(String))
    }
  })
})
