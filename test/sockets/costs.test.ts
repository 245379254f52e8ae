import assert from 'node:assert/strict'
import {
  Certificate,
  Client,
  Context,
  capability,
  curveServer,
  Dealer,
  Publisher,
  Pull,
  Server,
  Subscriber,
} from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { itOnLinux } from '../helpers/linux.ts'
import { itIf } from '../helpers/skip.ts'
import { closeAll, codeOf, join, nextIteration, open, upTo } from './ends.ts'

/** Resolves to the CPU time in milliseconds of `count` steps. */
async function cpuTime(count: number, step: () => Promise<unknown>): Promise<number> {
  const start = process.cpuUsage()
  for (const _ of upTo(count)) await step()
  const { user, system } = process.cpuUsage(start)
  return (user + system) / 1000
}

function assertSimilar(cost: number, baseline: number): void {
  assert.ok(cost < 4 * baseline + 400, `${cost} ms instead of ${baseline} ms`)
}

describe('a large message that waits', () => {
  afterEach(closeAll)
  const SIZE = 16 << 20

  async function fullDealer(): Promise<[Dealer, Dealer]> {
    const ours = open(new Dealer({ sendHighWaterMark: 1 }))
    const peer = open(new Dealer({ receiveHighWaterMark: 1, concurrentReceives: true }))
    await join(ours, peer, 'inproc')
    await ours.sendMany(['', ''])
    return [ours, peer]
  }

  const messages = {
    bytes: () => [Buffer.alloc(SIZE, 1)],
    'text and a second frame': () => ['é'.repeat(SIZE / 4), 'tail'],
  }
  for (const [name, make] of Object.entries(messages))
    it(`does not slow down receiving, and arrives whole: ${name}`, async () => {
      const [ours, peer] = await fullDealer()
      const tick = () => Promise.all([ours.receive(), peer.send('tick')])
      const baseline = await cpuTime(300, tick)
      const message = make()
      const sent = ours.send(message)
      await tick()
      assertSimilar(await cpuTime(300, tick), baseline)
      await Promise.all([peer.receive(), peer.receive(), sent])
      assert.deepEqual(
        await peer.receive(),
        message.map((each) => Buffer.from(each)),
      )
    })

  it('is not sent in place of the next message after it was aborted', async () => {
    const [ours, peer] = await fullDealer()
    const controller = new AbortController()
    const aborted = codeOf(ours.send('a'.repeat(10_000), { signal: controller.signal }))
    const sent = ours.send('b'.repeat(10_000))
    await Promise.all([ours.receive(), peer.send('tick'), nextIteration()])
    controller.abort()
    await Promise.all([aborted, peer.receive(), peer.receive(), sent])
    assert.equal(String(await peer.receive()), 'b'.repeat(10_000))
  })

  itOnLinux("frees its copy in libzmq's memory when it is aborted", async () => {
    const { stdout, stderr } = await runCode(`
      import { Push } from '$src/index.ts'
      import { collectRepeatedly } from '$src/../test/helpers/gc.ts'
      // malloc returns a block of this size to the system at once
      const [push, message] = [new Push(), Buffer.alloc(33 << 20, 1)]
      const before = process.memoryUsage.rss()
      for (let count = 0; count < 5; count++) {
        const controller = new AbortController()
        const sent = push.send(message, { signal: controller.signal }).catch(() => {})
        // A retry of the waiting send makes the copy. The first retry may find its time slice used up
        for (const _ of [1, 2, 3]) {
          push.trySend('')
          await new Promise(setImmediate)
        }
        controller.abort()
        await sent
      }
      await collectRepeatedly(5)
      console.log((process.memoryUsage.rss() - before) / message.length)`)
    assert.ok(Number.parseFloat(stdout) < 3, `${stdout} copies are left. ${stderr}`)
  })

  itIf('draft sockets', capability.draft === true)('does not slow down a Server', async () => {
    const server = open(new Server({ sendHighWaterMark: 1, sendBufferSize: 65_536 }))
    const client = open(
      new Client({ receiveHighWaterMark: 1, receiveBufferSize: 65_536, concurrentReceives: true }),
    )
    await join(server, client)
    const tick = () => Promise.all([server.receive(), client.send('tick')])
    const [[, label]] = await tick()
    const baseline = await cpuTime(300, tick)
    await server.sendMany(['', '', Buffer.alloc(1 << 20), ''], label)
    const message = Buffer.alloc(SIZE, 1)
    const sent = server.send(message, label)
    await tick()
    assertSimilar(await cpuTime(300, tick), baseline)
    await Promise.all([...upTo(4).map(() => client.receive()), sent])
    assert.deepEqual(await client.receive(), [message])
  })
})

describe('subscribe between the messages of a backlog', () => {
  afterEach(closeAll)

  async function measure(topics: number): Promise<number> {
    const [publisher, subscriber] = [open(new Publisher({ sendHighWaterMark: 0 })), open(new Subscriber())]
    subscriber.subscribe('listed')
    await join(subscriber, publisher, 'inproc')
    for (const each of upTo(topics)) subscriber.subscribe(`old ${each}`)
    assert.ok(!subscriber.readable && publisher.writable)
    await publisher.sendMany(upTo(3000).map((each) => ['listed', each]))
    return cpuTime(3000, async () => subscriber.subscribe((await subscriber.receive())[1] ?? ''))
  }

  it('costs the same with many topics', async () => {
    const baseline = await measure(0)
    assertSimilar(await measure(10_000), baseline)
  })
})

describe('starting a CURVE server beside many others', () => {
  const certificate = Certificate.generate()

  async function measure(optionsOf: (index: number) => { zapDomain?: string }): Promise<number> {
    using context = new Context()
    const servers: Pull[] = []
    return await cpuTime(180, () => {
      const server = new Pull({ context, ...optionsOf(servers.length) })
      servers.push(server)
      curveServer(server, { certificate, allow: '*' })
      return server.bind('tcp://127.0.0.1:*')
    })
  }

  it('costs the same with its own zapDomain, a shared one, or none', async () => {
    const baseline = await measure(() => ({}))
    assertSimilar(await measure((index) => ({ zapDomain: `tenant ${index}` })), baseline)
    assertSimilar(await measure(() => ({ zapDomain: 'shop' })), baseline)
  })
})
