import assert from 'node:assert/strict'
import { connect } from 'node:net'
import { Dealer, Pair, Router, Stream } from '../../src/index.ts'
import { isPatched } from '../helpers/patched.ts'
import { describeIf } from '../helpers/skip.ts'
import { until } from '../helpers/until.ts'
import { collectWarnings } from '../helpers/warnings.ts'
import { closeAll, codeOf, freeAddress, join, nextEvent, nextIteration, open, upTo } from './ends.ts'

const MARKS = { sendHighWaterMark: 1, receiveHighWaterMark: 1 }
const HALF_MESSAGE = Buffer.alloc(1 << 20)
/** How many messages of 2 MiB fit into libzmq's queue, and into czmq's memory. */
const [QUEUED, STORED] = [2, 8]

describeIf('an unpatched libzmq', !isPatched)('a send that waits with unread messages', () => {
  const { uptime } = process
  afterEach(() => {
    process.uptime = uptime
    closeAll()
  })

  /** Stops czmq's clock. Returns a function that advances it by a number of seconds. */
  function stopClock(): (seconds: number) => void {
    let now = uptime()
    process.uptime = () => now
    return (seconds) => {
      now += seconds
    }
  }

  async function blockedPair(): Promise<[Pair, Pair]> {
    const [socket, peer] = [open(new Pair(MARKS)), open(new Pair(MARKS))]
    await join(socket, peer, 'inproc')
    await peer.send('first')
    await socket.receive()
    while (socket.trySend('filler'));
    for (const _ of upTo(9)) void codeOf(socket.send('waits'))
    await nextIteration()
    return [socket, peer]
  }

  /** Returns how many messages of 2 MiB the peer can send, while the socket retries its send. */
  async function countAccepted([socket, peer]: [Pair, Pair]): Promise<number> {
    let count = 0
    for (const _ of upTo(20)) {
      assert.ok(!socket.trySend('retry'))
      await nextIteration()
      if (peer.trySend([HALF_MESSAGE, HALF_MESSAGE])) count++
    }
    return count
  }

  it('stores nothing while a live peer reads every 80 ms', async () => {
    const [advance, pair] = [stopClock(), await blockedPair()]
    for (const expected of [QUEUED, 0, 0]) {
      advance(0.08)
      assert.equal(await countAccepted(pair), expected)
      await pair[1].receive()
      assert.equal(await countAccepted(pair), 0)
    }
  })

  it('stores at most 16 MiB, and more when the program has received some', async () => {
    const [advance, pair] = [stopClock(), await blockedPair()]
    advance(0.1)
    assert.equal(await countAccepted(pair), QUEUED + STORED)
    for (const count of [3, STORED]) {
      for (const _ of upTo(count)) assert.equal(pair[0].tryReceive()?.length, 2)
      assert.equal(await countAccepted(pair), count)
    }
  })

  it('warns once, after 30 s at that limit', async () => {
    const [advance, pair] = [stopClock(), await blockedPair()]
    const codes = []
    for (const seconds of [60, 29, 2, 60]) {
      advance(seconds)
      codes.push((await collectWarnings(() => countAccepted(pair))).map(({ code }) => code))
    }
    assert.deepEqual(codes, [[], [], ['CZMQ_BLOCKED_SEND'], []])
  })

  it('learns without a delay that the client of a Stream has left', async () => {
    stopClock()
    const server = open(new Stream())
    const disconnected = nextEvent(server, 'disconnect')
    const { port } = new URL(await server.bind(freeAddress('tcp')))
    connect(Number(port), '127.0.0.1').end('question')
    const [id] = await server.receive()
    await disconnected
    await until(async () => (await codeOf(server.send([id, 'answer']))) === 'EHOSTUNREACH')
  })

  it("frees the place of a Pair's departed peer without a delay", async () => {
    stopClock()
    const [socket, first, second] = [open(new Pair()), open(new Pair()), open(new Pair())]
    const address = await join(socket, first, 'inproc')
    await first.sendMany(['read', 'unread'])
    await socket.receive()
    first.disconnect(address)
    await until(() => !socket.writable)
    const sent = codeOf(socket.send('welcome'))
    // Over inproc, both sockets release the connection in this thread, within a few iterations
    for (const _ of upTo(10)) {
      assert.ok(!first.writable && !socket.trySend('retry'))
      await nextIteration()
    }
    second.connect(address)
    assert.equal(String(await second.receive()), 'welcome')
    assert.equal(await sent, undefined)
    assert.equal(String(await socket.receive()), 'unread')
  })

  for (const timeout of [-1, 20])
    it(`learns that its peer has left, with a timeout of ${timeout}`, async () => {
      const server = open(new Router({ mandatory: true, ...MARKS, sendBufferSize: 65_536 }))
      const client = open(new Dealer({ receiveHighWaterMark: 1, receiveBufferSize: 65_536 }))
      await join(server, client)
      await client.sendMany(upTo(200))
      const [id = ''] = await server.receive()
      while (server.trySend([id, HALF_MESSAGE]));
      client.close()
      await until(async () => (await codeOf(server.send([id, HALF_MESSAGE], { timeout }))) === 'EHOSTUNREACH')
    })
})
