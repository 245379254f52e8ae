import assert from 'node:assert/strict'
import { Dealer, Push, Request, Subscriber } from '../../../src/index.ts'
import { freePort } from '../../helpers/port.ts'
import { closeAll, codeOf, nextIteration, open, upTo } from '../../sockets/ends.ts'
import { type Fault, withDeadline } from './fault.ts'
import { Ledger } from './ledger.ts'
import { Peer } from './peer.ts'

/**
 * Peers to which this process connects, and which are then stopped, resumed, killed and restarted at the same
 * address.
 */

const PADDING = ' '.repeat(20_000)

async function serve(type: string, address?: string): Promise<{ peer: Peer; address: string }> {
  const peer = new Peer({ args: [type, address ?? `tcp://127.0.0.1:${await freePort('tcp')}`] })
  const [, bound = ''] = (await peer.line()).split(' ')
  return { peer, address: bound }
}

const push: Fault = {
  name: 'a PULL that we send to is stopped, killed and restarted',
  promised:
    'sends wait while it is stopped, and nothing is lost; what was on its way to a killed one may be, nothing comes twice',
  run: async ({ long }) => {
    let { peer, address } = await serve('pull')
    const socket = open(new Push({ linger: 0, sendHighWaterMark: 10, reconnectInterval: 10 }))
    socket.connect(address)
    const ledger = new Ledger()
    let [next, lost] = [0, 0]
    const send = (count: number) =>
      upTo(count).map(() => withDeadline('a send', socket.send(`us ${next++}${PADDING}`)))
    await Promise.all(send(20))
    for (const _ of upTo(long ? 20 : 1)) {
      await peer.stop()
      const waiting = send(700)
      assert.equal(await codeOf(socket.send('late', { timeout: 50 })), 'EAGAIN')
      peer.resume()
      await withDeadline('all sends', Promise.all(waiting))
      await peer.waitForLine(`us ${next - 1}`)
      for (const line of takeFrom(peer)) ledger.note(line)
      assert.equal(ledger.lost, lost, 'nothing is lost by a stop')
      await peer.kill()
      const meanwhile = send(100)
      ;({ peer } = await serve('pull', address))
      await withDeadline('sends while it was away', Promise.all(meanwhile))
      await peer.waitForLine(`us ${next - 1}`)
      for (const line of takeFrom(peer)) ledger.note(line)
      lost = ledger.lost
    }
    await peer.kill()
    return `${next} sent, ${ledger.count} came, ${lost} lost on their way to a killed peer, none twice`
  },
}

/** Takes the messages that the peer has printed since the last call, without its status lines. */
function takeFrom(peer: Peer): string[] {
  return peer.lines.splice(0).filter((each) => each.startsWith('us '))
}

const request: Fault = {
  name: 'a REP with our request is stopped, killed and restarted',
  promised:
    'the call waits, as long as its time-out says; a new question is answered, and by no answer to an old one',
  run: async ({ long }) => {
    let { peer, address } = await serve('rep')
    const socket = open(new Request({ linger: 0, relaxed: true, correlate: true, reconnectInterval: 10 }))
    socket.connect(address)
    const answer = async (question: string) =>
      assert.equal(String(await withDeadline('an answer', socket.receive())), `answer to ${question}`)
    for (const index of upTo(long ? 20 : 1)) {
      await socket.send(`first ${index}`)
      await answer(`first ${index}`)
      await peer.stop()
      await socket.send(`stopped ${index}`)
      assert.equal(await codeOf(socket.receive({ timeout: 50 })), 'EAGAIN')
      peer.resume()
      await answer(`stopped ${index}`)
      await socket.send(`never ${index}`)
      await peer.waitForLine(`never ${index}`)
      await peer.kill()
      assert.equal(await codeOf(socket.receive({ timeout: 50 })), 'EAGAIN')
      await socket.send(`again ${index}`)
      ;({ peer } = await serve('rep', address))
      await answer(`again ${index}`)
    }
    await peer.kill()
    return 'each answered but those of the killed, which timed out'
  },
}

const dealer: Fault = {
  name: 'a ROUTER that we talk to is stopped, killed and restarted',
  promised: 'answers come in order and once; the call that waits gets what its successor says',
  run: async ({ long }) => {
    let { peer, address } = await serve('router')
    const socket = open(new Dealer({ linger: 0, reconnectInterval: 10 }))
    socket.connect(address)
    const ledger = new Ledger()
    let next = 0
    const answer = async () => ledger.note(String(await withDeadline('an answer', socket.receive())))
    for (const _ of upTo(long ? 20 : 1)) {
      for (const _ of upTo(50)) await socket.send(`us ${next++}`)
      await peer.stop()
      for (const _ of upTo(50)) await socket.send(`us ${next++}`)
      peer.resume()
      while ((await answer()) < next - 1);
      await peer.kill()
      const waiting = answer()
      ;({ peer } = await serve('router', address))
      // A message sent before the disconnect is noticed may be lost, so repeat it until it is received
      let heard = false
      void waiting.then(() => {
        heard = true
      })
      while (!heard) {
        await socket.send(`us ${next++}`)
        await new Promise((resolve) => setTimeout(resolve, 5))
      }
      await waiting
      while ((await socket.receive({ timeout: 100 }).catch(() => null)) !== null);
    }
    await peer.kill()
    return `${next} sent, ${ledger.lost} without an answer after a kill, none answered twice`
  },
}

const subscriber: Fault = {
  name: 'a PUB that we have subscribed to is stopped, killed and restarted',
  promised: 'messages come in order and once, and from its successor without subscribing again',
  run: async ({ long }) => {
    let { peer, address } = await serve('pub')
    const socket = open(new Subscriber({ reconnectInterval: 10 }))
    socket.subscribe()
    socket.connect(address)
    const ledger = new Ledger()
    const take = async (count: number) => {
      for (const _ of upTo(count)) ledger.note(String(await withDeadline('a message', socket.receive())))
    }
    for (const _ of upTo(long ? 20 : 1)) {
      await take(500)
      await peer.stop()
      while (socket.tryReceive()) await nextIteration()
      const waiting = take(1)
      peer.resume()
      await waiting
      await take(500)
      await peer.kill()
      ;({ peer } = await serve('pub', address))
    }
    await take(500)
    await peer.kill()
    return `${ledger.count} messages, each once and in order`
  },
}

/** Each fault closes its sockets afterwards. */
export const dyingServers: Fault[] = [push, request, dealer, subscriber].map((each) => ({
  ...each,
  run: (extent) => each.run(extent).finally(closeAll),
}))
