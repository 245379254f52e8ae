import assert from 'node:assert/strict'
import { connect } from 'node:net'
import { Dealer, Pair, Reply, Request, Router, Stream, zstr } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'
import { itIf } from '../helpers/skip.ts'
import { until } from '../helpers/until.ts'
import { closeAll, codeOf, freeAddress, join, nextEvent, nextIteration, open, upTo } from './ends.ts'

/** Returns a Router that has read one message of its peer "ada", and whose queue for that peer is full. */
async function fullRouter(): Promise<[Router, Dealer]> {
  const marks = { sendHighWaterMark: 2, receiveHighWaterMark: 2, linger: 0 }
  const router = open(new Router({ mandatory: true, ...marks }))
  const client = open(new Dealer({ routingId: 'ada', ...marks }))
  await join(router, client, 'inproc')
  await client.send('first')
  await router.receive()
  while (router.trySend(['ada', 'filler']));
  return [router, client]
}

describePatched('a send to a peer that has left', () => {
  afterEach(closeAll)

  it('fails with EHOSTUNREACH on a Stream, which still reports the disconnection', async () => {
    const server = open(new Stream())
    const disconnected = nextEvent(server, 'disconnect')
    const { port } = new URL(await server.bind(freeAddress('tcp')))
    const client = connect(Number(port), '127.0.0.1').end('question')
    const [id] = await server.receive()
    await disconnected
    client.destroy()
    await until(async () => (await codeOf(server.send([id, 'answer']))) === 'EHOSTUNREACH')
    assert.deepEqual(
      [String((await server.receive())[1]), String((await server.receive())[1])],
      ['question', ''],
    )
  })

  it('stops waiting for a full peer, whose unread messages are kept', async () => {
    const [router, client] = await fullRouter()
    const sent = codeOf(router.send(['ada', 'answer']))
    await client.sendMany(['a', 'b', 'c'])
    client.close()
    assert.equal(await sent, 'EHOSTUNREACH')
    for (const each of 'abc') assert.equal(String(await router.receive()), `ada,${each}`)
  })

  it('stops waiting while a receive waits, too', async () => {
    const [router, client] = await fullRouter()
    const sent = codeOf(router.send(['ada', 'answer']))
    void codeOf(router.receive())
    client.close()
    assert.equal(await sent, 'EHOSTUNREACH')
  })
})

describe('a send that waits for a live peer', () => {
  afterEach(closeAll)

  it('keeps the back-pressure on that peer', async () => {
    const [router, client] = await fullRouter()
    void codeOf(router.send(['ada', 'answer']))
    let accepted = 0
    for (const _ of upTo(400)) {
      if (client.trySend('more')) accepted++
      await nextIteration()
    }
    // The limit is the sum of libzmq's queue, the high-water mark, one batch, and the message that ZMQ_EVENTS
    // prefetches
    assert.ok(accepted <= 4 + 2 + 256 + 1, String(accepted))
  })
})

describePatched('the successor of a peer', () => {
  afterEach(closeAll)

  it('gets no reply to the unread requests of the old connection', async () => {
    const [server, old] = [open(new Router()), open(new Dealer({ routingId: 'ada' }))]
    const disconnected = nextEvent(server, 'disconnect')
    const address = await join(server, old)
    await old.sendMany(upTo(2).map(() => ['', 'apples']))
    old.close()
    await disconnected
    const [successor, connected] = [open(new Request({ routingId: 'ada' })), nextEvent(server, 'handshake')]
    successor.connect(address)
    await Promise.all([successor.send('pears'), connected])
    assert.ok(server.readable)
    for (const _ of upTo(3)) await server.send(await server.receive())
    assert.equal(String(await successor.receive()), 'pears')
  })

  for (const type of ['Router', 'Pair'])
    it(`is the second peer of a ${type}, and a third waits behind it`, async () => {
      const server = open(type === 'Pair' ? new Pair() : new Router())
      const address = await server.bind(freeAddress('tcp'))
      const start = async (text: string): Promise<Pair | Dealer> => {
        const client = open(type === 'Pair' ? new Pair() : new Dealer({ routingId: 'ada' }))
        const connected = nextEvent(server, 'handshake')
        client.connect(address)
        await Promise.all([client.send(text), connected])
        return client
      }
      const first = await start('first')
      const second = await start('second')
      first.close()
      await nextEvent(server, 'disconnect')
      await start('third')
      for (const each of ['first', 'second']) assert.equal(String((await server.receive()).at(-1)), each)
      assert.equal(server.tryReceive(), null)
      second.close()
      assert.equal(String((await server.receive()).at(-1)), 'third')
    })

  it('does not get the rest of a message that a Pair had begun', async () => {
    const [server, old, successor] = [open(new Pair()), open(new Pair()), open(new Pair())]
    const address = await join(server, old, 'inproc')
    zstr.sendm(server.handle, 'head')
    old.disconnect(address)
    successor.connect(address)
    assert.ok(!server.readable)
    zstr.send(server.handle, 'tail')
    await server.send(['whole', 'message'])
    assert.equal(String(await successor.receive()), 'whole,message')
  })

  for (const [Worker, jobs] of [
    [Reply, 2],
    [Router, 2],
    [Router, 3],
    [Dealer, 500],
  ] as const)
    itIf('a system that keeps its buffer after a reset', jobs < 4 || process.platform !== 'win32')(
      `is served by a connecting ${Worker.name} that was full with ${jobs} jobs`,
      async () => {
        const address = `tcp://127.0.0.1:${await freePort('tcp')}`
        const sendHighWaterMark = Worker === Dealer ? 2 : 1000
        const worker = open(new Worker({ receiveHighWaterMark: 1, sendHighWaterMark, reconnectInterval: 10 }))
        const [old, successor] = [open(new Dealer({ linger: 0 })), open(new Dealer())]
        worker.connect(await old.bind(address))
        await old.sendMany(upTo(jobs).map((each) => ['', each]))
        const first = await worker.receive()
        const reconnected = nextEvent(successor, 'handshake')
        await old.unbind(address)
        await successor.bind(address)
        if (jobs === 2) await reconnected
        const serve = async (): Promise<void> => {
          await worker.send(first)
          for await (const each of worker) await worker.send(each)
        }
        void codeOf(serve())
        await successor.send(['', 'new'])
        while (String(await successor.receive()) !== ',new');
      },
    )
})
