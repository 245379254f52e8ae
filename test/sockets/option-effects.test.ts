import assert from 'node:assert/strict'
import { Context, Dealer, Pair, Pull, Push } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { closeAll, freeAddress, join, nextEvent, open, upTo } from './ends.ts'

describe('the effect of an option:', () => {
  afterEach(closeAll)

  it('maxMessageSize does not limit the number of frames', async () => {
    const [pull, push] = [open(new Pull({ maxMessageSize: 100 })), open(new Push())]
    await join(pull, push)
    await push.send(Array(2000).fill(Buffer.alloc(100)))
    assert.equal((await pull.receive()).length, 2000)
  })

  it('conflate keeps one message for each peer', async () => {
    const pull = open(new Pull({ conflate: true }))
    for (const name of 'ab') {
      const push = open(new Push({ conflate: true }))
      await join(pull, push, 'inproc')
      await push.sendMany([`${name}1`, `${name}2`])
    }
    assert.deepEqual([await pull.receive(), await pull.receive()].map(String).sort(), ['a2', 'b2'])
  })

  it('heartbeatTimeToLive is rounded down, and is not compared with heartbeatInterval', async () => {
    const push = open(new Push({ heartbeatInterval: 500, heartbeatTimeToLive: 150 }))
    await push.bind(freeAddress('tcp'))
    assert.equal(push.heartbeatTimeToLive, 100)
  })

  describePatched('with draft options,', () => {
    it('a Pair ignores helloMessage', async () => {
      const [server, client] = [open(new Pair({ helloMessage: Buffer.from('hello') })), open(new Pair())]
      await join(server, client)
      await server.send('first')
      assert.equal(String(await client.receive()), 'first')
    })

    it('a Dealer ignores disconnectMessage', async () => {
      const [server, client] = [
        open(new Dealer({ disconnectMessage: Buffer.from('bye') })),
        open(new Dealer()),
      ]
      await Promise.all([nextEvent(server, 'handshake'), join(server, client)])
      client.close()
      await nextEvent(server, 'disconnect')
      const next = open(new Dealer())
      await join(server, next)
      await next.send('first')
      assert.equal(String(await server.receive()), 'first')
    })
  })
})

describe('the error of a new socket', () => {
  afterEach(closeAll)

  it('names maxSockets when a context has reached it', () => {
    for (const maxSockets of [3, 60]) {
      using context = new Context({ maxSockets })
      assert.throws(() => upTo(61).map(() => open(new Pull({ context }))), {
        code: 'EMFILE',
        message: /maxSockets.*two more sockets/,
      })
    }
  })
})
