import assert from 'node:assert/strict'
import { Publisher, Pull, Reply, Router } from '../../../src/index.ts'
import { until } from '../../helpers/until.ts'
import { closeAll, codeOf, nextIteration, open, upTo } from '../../sockets/ends.ts'
import { type Fault, withDeadline } from './fault.ts'
import { Ledger } from './ledger.ts'
import { Peer } from './peer.ts'

/** Peers that connect to this process, and are then stopped, resumed and killed. */

const ANY_ENDPOINT = 'tcp://127.0.0.1:*'
const PADDING = ' '.repeat(20_000)

/** Receives until nothing arrives for a while. A peer that was stopped or killed sends no more. */
async function drain(socket: Pull, note: (text: string) => void): Promise<void> {
  for (;;) {
    const message = await socket.receive({ timeout: 100 }).catch(() => null)
    if (!message) return
    note(String(message[0]))
  }
}

const pull: Fault = {
  name: 'a PUSH that sends to us is stopped, then killed',
  promised:
    'what it sent comes once, in order, without gaps; the call that waits gets what the next one sends',
  run: async ({ long }) => {
    const socket = open(new Pull({ receiveHighWaterMark: 10 }))
    const [address, ledger] = [await socket.bind(ANY_ENDPOINT), new Ledger()]
    for (const _ of upTo(long ? 20 : 1)) {
      const peer = new Peer({ args: ['push', address] })
      const take = async () => ledger.next(String(await withDeadline('a message', socket.receive())))
      while ((await take()) < 500);
      await peer.stop()
      await drain(socket, (text) => ledger.next(text))
      const waiting = take()
      peer.resume()
      await waiting
      while ((await take()) < 2000);
      await peer.kill()
      await drain(socket, (text) => ledger.next(text))
    }
    return `${ledger.count} messages, none lost, none twice`
  },
}

const reply: Fault = {
  name: 'a REQ is stopped, then killed, while we answer it',
  promised:
    'a stopped one gets its answer later; that of a killed one is dropped, and the next client is served',
  run: async ({ long }) => {
    const socket = open(new Reply())
    const address = await socket.bind(ANY_ENDPOINT)
    const ask = () => withDeadline('a question', socket.receive())
    let served = 0
    for (const _ of upTo(long ? 20 : 1)) {
      const peer = new Peer({ args: ['req', address] })
      const question = await ask()
      await peer.stop()
      await socket.send(question)
      assert.equal(await codeOf(socket.receive({ timeout: 50 })), 'EAGAIN')
      peer.resume()
      assert.equal(await peer.line(), String(question))
      const last = await ask()
      await peer.kill()
      await withDeadline('an answer to nobody', socket.send(last))
      assert.deepEqual(peer.lines, [String(question)])
      served++
    }
    return `${served} clients served and killed, each question came once`
  },
}

const router: Fault = {
  name: 'a DEALER is stopped, then killed, while we send to it and to another one',
  promised:
    'all that was sent to a stopped one comes when it goes on; a dead one is EHOSTUNREACH; the other is served',
  run: async ({ long }) => {
    const socket = open(new Router({ mandatory: true, sendHighWaterMark: 10, sendTimeout: 30_000 }))
    const address = await socket.bind(ANY_ENDPOINT)
    const [peer, other] = [new Peer({ args: ['dealer', address] }), new Peer({ args: ['dealer', address] })]
    const ids = [(await socket.receive())[0], (await socket.receive())[0]] as Buffer[]
    for (const [index, id] of ids.entries()) await socket.send([id, `which ${index}`])
    const first = (await peer.line()) === 'which 0' ? 0 : 1
    await other.line()
    const [id, another] = [ids[first], ids[1 - first]] as [Buffer, Buffer]
    const count = long ? 5000 : 300
    await peer.stop()
    const sent = upTo(count).map((index) => socket.send([id, `to-peer ${index}${PADDING}`]))
    peer.resume()
    for (const index of upTo(count)) assert.equal(await peer.line(), `to-peer ${index}`)
    await withDeadline('all sends', Promise.all(sent))
    await peer.kill()
    await until(() => codeOfTry(socket, id) === 'EHOSTUNREACH', {
      description: 'the dead peer is unreachable',
    })
    for (const index of upTo(100)) {
      await withDeadline('a send', socket.send([another, `other ${index}`]))
      assert.equal(await other.line(), `other ${index}`)
    }
    await other.kill()
    return `${count} came after SIGCONT, EHOSTUNREACH after SIGKILL, 100 of 100 to the other`
  },
}

function codeOfTry(socket: Router, id: Buffer): string | undefined {
  try {
    socket.trySend([id, 'are you there?'])
    return undefined
  } catch (error) {
    return (error as { code?: string }).code
  }
}

const publisher: Fault = {
  name: 'a SUB is stopped, then killed, while we publish to it and to another one',
  promised:
    'publishing never waits; who keeps up gets everything in order; who was stopped may miss, but gets nothing twice',
  run: async ({ long }) => {
    const socket = open(new Publisher({ sendHighWaterMark: 100 }))
    const address = await socket.bind(ANY_ENDPOINT)
    const [peer, other] = [new Peer({ args: ['sub', address] }), new Peer({ args: ['sub', address] })]
    for (let index = 0; !(peer.lines.length && other.lines.length); index++) {
      await socket.send(`start ${index}`)
      await new Promise((resolve) => setTimeout(resolve, 2))
    }
    const publish = async (what: string, count: number) => {
      for (const index of upTo(count)) {
        await withDeadline('publishing', socket.send(`${what} ${index}${PADDING}`))
        // Keep at most twenty messages in transit to the healthy peer
        if (index % 20 === 19) await other.waitForLine(`${what} ${index}`)
      }
    }
    const count = long ? 20_000 : 600
    await peer.stop()
    await publish('stopped', count)
    peer.resume()
    await publish('running', 100)
    await peer.kill()
    await publish('killed', 100)
    const [ledger, missed] = [new Ledger(), new Ledger()]
    for (const line of other.lines.filter((each) => !each.startsWith('start'))) ledger.next(line)
    for (const line of peer.lines) missed.note(line)
    assert.equal(ledger.count, count + 200)
    await other.kill()
    await nextIteration()
    return `${ledger.count} to the one that kept up; the other missed ${count + 100 - (missed.count - countOf(peer, 'start'))}`
  },
}

function countOf(peer: Peer, what: string): number {
  return peer.lines.filter((each) => each.startsWith(what)).length
}

/** Each fault closes its sockets afterwards. */
export const dyingClients: Fault[] = [pull, reply, router, publisher].map((each) => ({
  ...each,
  run: (extent) => each.run(extent).finally(closeAll),
}))
