import assert from 'node:assert/strict'
import { type Frame, pack } from '../../src/protocol/messages.ts'
import { FragmentSender } from '../../src/transport/fragment-sender.ts'

describe('frames of less than 1 MiB', () => {
  const photo = pack('CALL', { id: 1, interface: 'a.b' }, [Buffer.alloc(900_000)])

  it('are split into 16 KiB parts while the connection speed is unknown, including after a reconnection', () => {
    const sent: Frame[][] = []
    const sender = new FragmentSender((frames) => sent.push(frames) > 0)
    const largest = (): number =>
      Math.max(
        ...sent
          .splice(0)
          .flat()
          .map((each) => each.length),
      )
    sender.send(photo)
    sender.send(pack('CALL', { id: 2, interface: 'a.b' }))
    assert.deepEqual(
      sent.slice(-3).map(([, command]) => command),
      ['PART', 'CALL', 'CALL'],
    )
    assert.equal(largest(), 16_384)
    while (!sender.isIdle) sender.confirmPart()
    sender.send(photo)
    assert.ok(largest() > 100_000)
    sender.reset()
    sender.send(photo)
    assert.equal(largest(), 16_384)
  })
})
