import assert from 'node:assert/strict'
import { once } from 'node:events'
import { Dealer } from '../../src/index.ts'
import { type Forwarder, mapChunks } from '../helpers/forwarder.ts'
import { Random, SEED } from '../helpers/random.ts'
import { until } from '../helpers/until.ts'
import { collectWarnings } from '../helpers/warnings.ts'
import { GossipNetwork, historyOf, type Node, untilAllHave } from './gossip-nodes.ts'

const SCRIPT_COUNT = Number(process.env.GOSSIP_SCRIPTS ?? 4)
const STEP_COUNT = 30
const ANY_PORT = 'tcp://127.0.0.1:0'
const PUBLISH_HEADER = Buffer.from('aaa00201', 'hex')

describe('a gossip network', () => {
  let network: GossipNetwork
  beforeEach(() => {
    network = new GossipNetwork()
  })
  afterEach(() => network.close())

  it('keeps the new value when a node that has missed it reconnects', async () => {
    const [hub, service, listener] = [network.add(), network.add(), network.add()]
    const endpoint = await hub.gossip.bind(ANY_PORT)
    service.gossip.connect(endpoint)
    const link = await network.link(listener, endpoint)
    service.gossip.publish('service', 'old')
    await untilAllHave([listener], 'service', 'old')
    link.cut()
    service.gossip.publish('service', 'new')
    await untilAllHave([hub], 'service', 'new')
    link.restore()
    await network.flush(listener, hub, service)
    for (const each of [hub, service, listener]) assert.deepEqual(historyOf(each, 'service'), ['old', 'new'])
  })

  it('delivers every change that a node makes before its first connection', async () => {
    const [hub, service] = [network.add(), network.add()]
    hub.gossip.publish('service', 'stopped')
    const link = await network.link(service, await hub.gossip.bind(ANY_PORT))
    link.cut()
    await nextMillisecond()
    for (const each of ['starting', 'ready']) service.gossip.publish('service', each)
    link.restore()
    await network.flush(service, hub)
    assert.deepEqual(historyOf(hub, 'service'), ['stopped', 'starting', 'ready'])
    assert.deepEqual(historyOf(service, 'service'), ['starting', 'ready'])
  })

  it("prefers a new node's value to one from a clock that is ahead", async () => {
    const [hub, service] = [network.add(), network.add()]
    const endpoint = await hub.gossip.bind(ANY_PORT)
    using ahead = new Dealer({ linger: 0 })
    ahead.connect(endpoint)
    const version = (BigInt(Date.now() + 3_600_000) * 1000n).toString(16).padStart(16, '0')
    await ahead.send(Buffer.from('aaa00101637a6d71', 'hex'))
    await ahead.send(Buffer.from(`aaa00201016b000000016100000000637a6d71${version}`, 'hex'))
    await untilAllHave([hub], 'k', 'a')
    service.gossip.publish('k', 'b')
    service.gossip.connect(endpoint)
    await untilAllHave([hub, service], 'k', 'b')
  })

  it('replaces values whose version is near 2^53, and warns once if a key has no higher version', async () => {
    const [hub, listener] = [network.add(), network.add()]
    const endpoint = await hub.gossip.bind(ANY_PORT)
    using ahead = new Dealer({ linger: 0 })
    for (const each of [ahead, listener.gossip]) each.connect(endpoint)
    await ahead.send(Buffer.from('aaa00101637a6d71', 'hex'))
    const versions = { a: 2n ** 53n - 1000n, b: 2n ** 53n, c: 2n ** 64n - 1n, d: 2n ** 53n - 1n }
    const warnings = await collectWarnings(async () => {
      const warned = once(process, 'warning')
      for (const [key, version] of Object.entries(versions)) {
        const [name, trailer] = [Buffer.from(key).toString('hex'), version.toString(16).padStart(16, '0')]
        await ahead.send(Buffer.from(`aaa0020101${name}000000016100000000637a6d71${trailer}`, 'hex'))
        await untilAllHave([hub], key, 'a')
        for (const value of ['second', 'third']) hub.gossip.publish(key, value)
        await untilAllHave(listener.gossip.closed ? [hub] : [hub, listener], key, 'third')
        // The listener would add a warning of its own for the last key
        if (key === 'c') listener.gossip.close()
      }
      await warned
    })
    assert.match(
      warnings.join('\n'),
      /^CzmqWarning: The gossip key "d" has reached the highest version[^\n]*$/,
    )
  })

  it('agrees on another key, but not on one that has reached the highest version', async () => {
    const [hub, service] = [network.add(), network.add()]
    const endpoint = await hub.gossip.bind(ANY_PORT)
    using ahead = new Dealer({ linger: 0 })
    ahead.connect(endpoint)
    await ahead.send(Buffer.from('aaa00101637a6d71', 'hex'))
    await ahead.send(Buffer.from('aaa00201016b000000016100000000637a6d71001fffffffffffff', 'hex'))
    await untilAllHave([hub], 'k', 'a')
    const warnings = await collectWarnings(() => {
      hub.gossip.publish('k', 'old')
      return once(process, 'warning')
    })
    assert.match(warnings.join(), /Check the nodes' clocks, and use another key$/)

    // From here on, all nodes have correct clocks
    ahead.close()
    hub.gossip.publish('another', 'old')
    service.gossip.connect(endpoint)
    for (const key of ['k', 'another']) {
      await untilAllHave([service], key, 'old')
      service.gossip.publish(key, 'new')
    }
    await network.flush(service, hub)
    assert.deepEqual([hub.values.get('k'), service.values.get('k')], ['old', 'new'])
    assert.deepEqual([hub.values.get('another'), service.values.get('another')], ['new', 'new'])
  })

  for (let index = 0; index < SCRIPT_COUNT; index++)
    it(`ends with the latest values and no traffic after random changes and failures, script ${index}`, async function () {
      this.timeout(180_000)
      await new Script(network, new Random(SEED + index)).run()
    })
})

/** Waits until the clock has advanced, because publications within a millisecond have no order. */
function nextMillisecond(): Promise<void> {
  const start = Date.now()
  return until(() => Date.now() > start, { interval: 1 })
}

/** A random sequence of publications, broken connections and restarts, in a random topology with cycles. */
class Script {
  readonly #network: GossipNetwork
  readonly #random: Random
  readonly #nodes: Node[] = []
  readonly #links: { client: number; server: number; forwarder: Forwarder; address: string }[] = []
  readonly #latest = new Map<string, string>()
  #publishCount = 0

  constructor(network: GossipNetwork, random: Random) {
    this.#network = network
    this.#random = random
  }

  async run(): Promise<void> {
    await this.#build(3 + this.#random.below(4))
    for (let step = 0; step < STEP_COUNT; step++) await this.#step()
    await this.#settle()
    // Flush, so that the messages that are still in flight arrive before the updates are counted
    await this.#network.flush(...this.#nodes)
    const updateCounts = this.#nodes.map(({ updates }) => updates.length)
    let [lastCount, quietSince] = [0, performance.now()]
    await until(() => {
      if (lastCount !== this.#publishCount) [lastCount, quietSince] = [this.#publishCount, performance.now()]
      return performance.now() - quietSince > 1200
    })
    assert.deepEqual(
      this.#nodes.map(({ updates }) => updates.length),
      updateCounts,
    )
    for (const [key, value] of this.#latest)
      for (const { values } of this.#nodes) assert.equal(values.get(key), value, key)
  }

  async #build(size: number): Promise<void> {
    const random = this.#random
    const pairs = Array.from({ length: size - 1 }, (_, index) => [index + 1, random.below(index + 1)])
    for (let extra = 1 + random.below(size); extra > 0; extra--)
      pairs.push([random.below(size), random.below(size)])
    for (const pair of pairs) {
      const [client = 0, server = 0] = random.chance(50) ? pair : pair.reverse()
      const [forwarder, address] = await this.#network.forward('')
      forwarder.backends = []
      forwarder.through = () =>
        mapChunks((chunk) => {
          if (chunk.includes(PUBLISH_HEADER)) this.#publishCount++
          return chunk
        })
      this.#links.push({ client, server, forwarder, address })
    }
    for (let index = 0; index < size; index++) await this.#start(index)
    await this.#network.flush(...this.#nodes)
  }

  /** Starts an empty node, which replaces any previous node at this index. */
  async #start(index: number): Promise<void> {
    this.#nodes[index]?.gossip.close()
    const node = this.#network.add()
    this.#nodes[index] = node
    const endpoint = await node.gossip.bind(ANY_PORT)
    for (const { client, server, forwarder, address } of this.#links) {
      if (server === index) forwarder.backends = [endpoint]
      if (client === index) node.gossip.connect(address)
    }
  }

  async #step(): Promise<void> {
    const random = this.#random
    const index = random.below(this.#nodes.length)
    const link = this.#links[random.below(this.#links.length)]?.forwarder
    const action = random.below(100)
    if (action < 55) await this.#publish(index)
    else if (action < 75) link?.cut()
    else if (action < 85) link?.restore()
    else if (action < 90) link?.reset()
    else if (action < 95) await this.#settle()
    else {
      // Settle before the restart, which would otherwise lose the values that only this node has
      await this.#settle()
      await this.#start(index)
    }
  }

  async #publish(index: number): Promise<void> {
    const key = this.#random.pick('a', 'b', 'c')
    await nextMillisecond()
    for (let count = this.#random.pick(1, 1, 2, 10); count > 0; count--) {
      // Use few different values, so that a key often changes back to an earlier value
      const value = this.#random.pick('', 'up', 'down', `port ${this.#random.below(100)}`)
      this.#nodes[index]?.gossip.publish(key, value)
      this.#latest.set(key, value)
    }
  }

  async #settle(): Promise<void> {
    for (const { forwarder } of this.#links) forwarder.restore()
    await this.#network.flush(...this.#nodes)
    for (const [key, value] of this.#latest) await untilAllHave(this.#nodes, key, value)
  }
}
