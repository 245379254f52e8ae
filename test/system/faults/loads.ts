import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { Dealer, Publisher, Push, Router } from '../../../src/index.ts'
import { collectGarbage } from '../../helpers/gc.ts'
import { closeAll, open, upTo } from '../../sockets/ends.ts'
import { type Fault, type RunSize, UnsupportedFault, withDeadline } from './fault.ts'
import { Ledger } from './ledger.ts'
import { Peer } from './peer.ts'

/** Overload faults. A slow peer must neither increase memory use nor delay other peers. */

const ANY_ENDPOINT = 'tcp://127.0.0.1:*'
const SIZE = 50_000
const PADDING = ' '.repeat(SIZE)
const MIB = 2 ** 20
/** The queue holds 2.5 MB; the rest is a margin for the allocator. */
const MAX_GROWTH_BYTES = 40 * MIB

/** Resident memory in bytes, after a collection. */
function measureResidentBytes(): number {
  collectGarbage()
  return process.memoryUsage().rss
}

/** Starts a timer, and returns a function that reports how often it has fired. */
function startTickCounter(): () => number {
  let beats = 0
  const timer = setInterval(() => beats++, 5)
  return () => {
    clearInterval(timer)
    return beats
  }
}

const stuck: Fault = {
  name: 'a subscriber is stuck while we publish',
  promised: 'memory for no more than the high-water mark; who keeps up gets everything; publishing goes on',
  run: async ({ long }) => {
    const socket = open(new Publisher({ sendHighWaterMark: 50 }))
    const address = await socket.bind(ANY_ENDPOINT)
    const [peer, other] = [new Peer({ args: ['sub', address] }), new Peer({ args: ['sub', address] })]
    for (let index = 0; !(peer.lines.length && other.lines.length); index++) {
      await socket.send(`start ${index}`)
      await new Promise((resolve) => setTimeout(resolve, 2))
    }
    await peer.stop()
    const [before, count] = [measureResidentBytes(), long ? 40_000 : 1600]
    for (const index of upTo(count)) {
      await withDeadline('publishing', socket.send(`all ${index}${PADDING}`))
      if (index % 20 === 19) await other.waitForLine(`all ${index}`)
    }
    const grown = measureResidentBytes() - before
    const ledger = new Ledger()
    for (const line of other.lines.filter((each) => !each.startsWith('start'))) ledger.next(line)
    assert.equal(ledger.count, count)
    assert.ok(grown < MAX_GROWTH_BYTES, `${grown} bytes for ${count * SIZE}`)
    await peer.kill()
    await other.kill()
    return `${Math.round((count * SIZE) / MIB)} MiB published, memory ${formatMebibytes(grown)}, all to the other one`
  },
}

function formatMebibytes(bytes: number): string {
  return `${bytes < 0 ? '' : '+'}${(bytes / MIB).toFixed(0)} MiB`
}

const slow: Fault = {
  name: 'a receiver is slower than we send',
  promised: 'sends wait, the event loop goes on, memory stays; all comes, in order and once',
  run: async ({ long }) => {
    const socket = open(new Push({ sendHighWaterMark: 50 }))
    // The peer receives 50 messages per second for three minutes in the long form, and otherwise about 4000
    // per second
    const [count, pause] = long ? [9000, '400'] : [2000, '5']
    const peer = new Peer({ args: ['slow', await socket.bind(ANY_ENDPOINT), pause] })
    const [before, beating, ledger] = [measureResidentBytes(), startTickCounter(), new Ledger()]
    const start = performance.now()
    for (const index of upTo(count)) {
      await withDeadline('a send', socket.send(`us ${index}${PADDING}`))
      if (index % 1000 === 999) for (const line of peer.lines.splice(0)) ledger.next(line)
    }
    const grown = measureResidentBytes() - before
    await peer.waitForLine(`us ${count - 1}`)
    for (const line of peer.lines.splice(0)) ledger.next(line)
    const beats = beating()
    assert.equal(ledger.count, count)
    assert.ok(beats > count / 1000, `${beats} beats`)
    assert.ok(grown < MAX_GROWTH_BYTES, `${grown} bytes for ${count * SIZE}`)
    await peer.kill()
    const seconds = Math.round((performance.now() - start) / 1000)
    return `${count} of ${count} came in ${seconds} s, memory ${formatMebibytes(grown)}, a timer had ${beats} turns`
  },
}

/** Returns the number of connections that the descriptor limit allows. */
function roomForConnections(): number {
  const [, limit] = /Max open files\s+(\d+)/.exec(readFileSync('/proc/self/limits', 'utf8')) ?? []
  return Number(limit) - 1000
}

const crowd: Fault = {
  name: 'hundreds of connections are killed at once (ten thousand in the long form)',
  promised: 'a client among them is served, before and after they are all killed at once',
  run: async ({ long }: RunSize) => {
    const count = long ? 10_000 : 200
    // Node has raised the soft limit to the hard one
    if (roomForConnections() < count) throw new UnsupportedFault(`only ${roomForConnections()} descriptors`)
    const router = open(new Router({ backlog: count }))
    const address = await router.bind(ANY_ENDPOINT)
    const peers = new Peer({
      program: 'test/helpers/children/sockets-adversity.ts',
      args: ['connections', address, String(count)],
    })
    await peers.waitForLine('connected')
    const dealer = open(new Dealer({ linger: 0 }))
    dealer.connect(address)
    const start = performance.now()
    const serve = async (question: string) => {
      await dealer.send(question)
      await router.send(await withDeadline('a question', router.receive()))
      assert.equal(String(await withDeadline('an answer', dealer.receive())), question)
    }
    for (const index of upTo(1000)) await serve(`among them ${index}`)
    const each = (performance.now() - start) / 1000
    await peers.kill()
    for (const index of upTo(100)) await serve(`after them ${index}`)
    return `${count} connections, a question and its answer in ${each.toFixed(2)} ms, and served after they were killed`
  },
}

/** Each fault closes its sockets afterwards. */
export const loadFaults: Fault[] = [stuck, slow, crowd].map((each) => ({
  ...each,
  run: (extent) => each.run(extent).finally(closeAll),
}))
