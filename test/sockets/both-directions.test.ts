import assert from 'node:assert/strict'
import { setImmediate as turn } from 'node:timers/promises'
import { internals } from '../../src/sockets/base/socket.ts'
import { Dealer } from '../../src/sockets/classes/index.ts'
import { freezeClock } from '../helpers/frozen-clock.ts'

describe('a socket with both a pending send and a pending receive', () => {
  it('stays idle until an event occurs', async () => {
    using _clock = freezeClock()
    const dealer = new Dealer()
    const { core } = internals(dealer)
    const pending = Promise.allSettled([dealer.receive(), dealer.send('nobody is there')])
    await turn()
    let kicks = 0
    const { servePending } = core
    core.servePending = () => {
      kicks++
      servePending.call(core)
    }
    for (let each = 0; each < 20; each++) await turn()
    dealer.close()
    await pending
    assert.ok(kicks <= 2, `it looked ${kicks} times`)
  })

  it('sends and receives as soon as there is a peer', async () => {
    const dealer = new Dealer()
    const peer = new Dealer()
    const received = dealer.receive()
    const sent = dealer.send('question')
    peer.connect(await dealer.bind('tcp://127.0.0.1:*'))
    const [question] = await peer.receive()
    await peer.send(['answer', question ?? null])
    await sent
    assert.deepEqual((await received).map(String), ['answer', 'question'])
    dealer.close()
    peer.close()
  })
})
