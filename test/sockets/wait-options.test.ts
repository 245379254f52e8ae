import assert from 'node:assert/strict'
import {
  Beacon,
  capability,
  Dealer,
  Gossip,
  Pull,
  Push,
  poll,
  pollOnce,
  Request,
  Proxy as SocketProxy,
  Subscriber,
  types,
} from '../../src/index.ts'
import * as draft from '../../src/sockets/draft/index.ts'
import { freePort } from '../helpers/port.ts'
import { closeAll, freeAddress, join, open } from './ends.ts'

/** Misspelt options, as untyped JavaScript can pass them. */
const misspelt = { timout: 100 } as object
const refusal = {
  name: 'TypeError',
  code: 'ERR_INVALID_ARG_VALUE',
  message: `The "options" argument has no option 'timout'; did you mean 'timeout'?`,
}

describe('per-call options', () => {
  afterEach(closeAll)

  it('with an unknown key are refused by every socket method, and nothing is sent or received', async () => {
    const [dealer, peer] = [open(new Dealer()), open(new Dealer())]
    await join(dealer, peer)
    await peer.send('kept')
    const calls = [
      () => dealer.send('x', misspelt),
      () => dealer.sendMany(['x'], misspelt),
      () => dealer.sendJson({}, misspelt),
      () => dealer.receive(misspelt),
      () => dealer.receiveMany(1, misspelt),
      () => dealer.receiveInto(Buffer.alloc(9), misspelt),
      () => dealer.receiveJson(misspelt),
      () => types.Message.recv(dealer, misspelt),
      () => dealer.events.receive(misspelt),
      () => pollOnce([dealer], misspelt),
      () => poll([dealer], misspelt).next(),
    ]
    for (const each of calls) await assert.rejects(each(), refusal, String(each))
    assert.equal(String(await dealer.receive({ timeout: 30_000 })), 'kept')
    await dealer.send('first', { timeout: 30_000 })
    assert.equal(String(await peer.receive({ timeout: 30_000 })), 'first')
  })

  it('with an unknown key are refused by Message, Loop, Gossip and Beacon', async () => {
    const dealer = open(new Dealer())
    using message = new types.Message(['x'])
    await assert.rejects(message.send(dealer, misspelt), refusal)
    await assert.rejects(new types.Loop().run(misspelt), refusal)
    const gossip = new Gossip()
    await assert.rejects(gossip.receive(misspelt), refusal)
    gossip.close()
    const beacon = new Beacon({ port: await freePort('udp'), interface: '127.0.0.1' })
    await assert.rejects(beacon.receive(misspelt), refusal)
    beacon.close()
  })

  it('may contain undefined values or have a null prototype, but must not be a bare AbortSignal', async () => {
    const subscriber = open(new Subscriber())
    const options = Object.assign(Object.create(null), { timeout: 0, signal: undefined })
    await assert.rejects(subscriber.receive(options), { code: 'EAGAIN' })
    const signal = new AbortController().signal as object
    await assert.rejects(subscriber.receive(signal), { code: 'ERR_INVALID_ARG_VALUE' })
    await assert.rejects(open(new Request()).receive({ timeout: 0, routingId: 1 } as object), {
      message: /no option 'routingId'/,
    })
  })

  if (capability.draft) {
    it('may include a routing id or group on draft sockets', async () => {
      const [server, client, radio] = [
        open(new draft.Server()),
        open(new draft.Client()),
        open(new draft.Radio()),
      ]
      await join(server, client)
      await client.send('question')
      const [, { routingId }] = await server.receive({ timeout: 30_000 })
      await server.send('answer', { routingId, timeout: 30_000 })
      await server.sendJson('answer', { routingId })
      assert.equal(String(await client.receive({ timeout: 30_000 })), 'answer')
      await assert.rejects(server.send('x', { routingId, ...misspelt }), refusal)
      await radio.send('unheard', { group: 'g' })
      await assert.rejects(radio.send('x', { group: 'g', ...misspelt }), refusal)
    })
  }

  it('consume refuses a timeout, and bind, unbind and Proxy.run ignore a signal', async () => {
    const [front, back, source, sink] = [
      open(new Pull()),
      open(new Push()),
      open(new Push()),
      open(new Pull()),
    ]
    const options = { timeout: 0, signal: AbortSignal.abort() }
    // @ts-expect-error: consume has no timeout
    await assert.rejects(front.consume(String, { timeout: 1 }), { code: 'ERR_INVALID_ARG_VALUE' })
    // @ts-expect-error: these methods have no options
    await front.unbind(await front.bind(freeAddress('tcp'), options), options)
    await Promise.all([join(front, source), join(back, sink)])
    const proxy = new SocketProxy(front, back)
    // @ts-expect-error: run has no options
    const running = proxy.run(options)
    await source.send('forwarded')
    assert.equal(String(await sink.receive()), 'forwarded')
    proxy.terminate()
    await running
  })
})
