import assert from 'node:assert/strict'
import { once } from 'node:events'
import { C, Dealer, type Pointer } from '../../src/index.ts'
import { mapChunks } from '../helpers/forwarder.ts'
import { until } from '../helpers/until.ts'
import { collectWarnings } from '../helpers/warnings.ts'
import { GossipNetwork, historyOf, untilAllHave } from './gossip-nodes.ts'

const ANY_PORT = 'tcp://127.0.0.1:0'
/** For CZMQ's nodes, which choose their ports themselves. */
const RANDOM_PORT = 'tcp://127.0.0.1:!'

describe("a gossip network with CZMQ's nodes", () => {
  let network: GossipNetwork
  const actors = new Set<Pointer<'zactor_t'>>()
  beforeEach(() => {
    network = new GossipNetwork()
  })
  afterEach(() => {
    network.close()
    for (const each of actors) stop(each)
  })

  function start(): [actor: Pointer<'zactor_t'>, endpoint: string] {
    const actor = C.zactor_new(C.zgossip, null)
    actors.add(actor)
    C.zstr_sendx(actor, 'BIND', RANDOM_PORT, null)
    C.zstr_sendx(actor, 'PORT', null)
    const [, port] = [C.zstr_recv(actor), C.zstr_recv(actor)]
    return [actor, `tcp://127.0.0.1:${port}`]
  }

  function stop(actor: Pointer<'zactor_t'>): void {
    actors.delete(actor)
    C.zactor_destroy([actor])
  }

  it('refills a hub that has restarted', async () => {
    const [hub, endpoint] = start()
    const [service, early, late] = [network.add(), network.add(), network.add()]
    const link = await network.link(service, endpoint)
    early.gossip.connect(endpoint)
    service.gossip.publish('service', 'here')
    await untilAllHave([early], 'service', 'here')
    early.gossip.close()
    const [, next] = start()
    link.backends = [next]
    stop(hub)
    late.gossip.connect(next)
    await untilAllHave([late], 'service', 'here')
  })

  it('learns what it has missed while the hub had forgotten it', async () => {
    const [hub, endpoint] = start()
    const [link, address] = await network.forward(endpoint)
    let pause = Promise.resolve()
    link.through = () => mapChunks((chunk) => pause.then(() => chunk))
    const listener = network.add()
    listener.gossip.connect(address)
    C.zstr_sendx(hub, 'PUBLISH', 'before', 'yes', null)
    await untilAllHave([listener], 'before', 'yes')
    // Pause for two seconds, because the hub expires a client that has been silent for one second
    pause = new Promise((resolve) => setTimeout(resolve, 2000)).then(() => {
      C.zstr_sendx(hub, 'PUBLISH', 'meanwhile', 'yes', null)
    })
    await untilAllHave([listener], 'meanwhile', 'yes')
  })

  it("takes the hub's newer value after a reconnection, and sends its own newer one", async () => {
    const [, endpoint] = start()
    const [first, second] = [network.add(), network.add()]
    first.gossip.connect(endpoint)
    const link = await network.link(second, endpoint)
    first.gossip.publish('first', 'old')
    second.gossip.publish('second', 'old')
    await network.flush(first, second)
    link.cut()
    first.gossip.publish('first', 'new')
    second.gossip.publish('second', 'new')
    link.restore()
    await network.flush(first, second)
    for (const key of ['first', 'second']) {
      await untilAllHave([first, second], key, 'new')
      for (const each of [first, second]) assert.deepEqual(historyOf(each, key), ['old', 'new'])
    }
  })

  it('keeps the new value when a C node that has missed it reconnects', async () => {
    const hub = network.add()
    const [link, address] = await network.forward(await hub.gossip.bind(ANY_PORT))
    const [listener] = start()
    hub.gossip.publish('service', 'old')
    C.zstr_sendx(listener, 'CONNECT', address, null)
    C.zsock_set_rcvtimeo(listener, 0)
    await until(() => C.zstr_recv(listener) === 'old')
    link.cut()
    hub.gossip.publish('service', 'new')
    link.restore()
    await until(() => C.zstr_recv(listener) === 'new')
    C.zstr_sendx(listener, 'PUBLISH', 'done', 'yes', null)
    await untilAllHave([hub], 'done', 'yes')
    assert.deepEqual(historyOf(hub, 'service'), ['old', 'new'])
  })

  it('accepts a change back to an earlier value from a C node', async () => {
    const [hub, endpoint] = start()
    const [node, witness] = [network.add(), network.add()]
    for (const each of [node, witness]) each.gossip.connect(endpoint)
    witness.gossip.publish('state', 'up')
    await untilAllHave([node], 'state', 'up')
    C.zstr_sendx(hub, 'PUBLISH', 'state', 'down', null)
    await untilAllHave([node], 'state', 'down')
    C.zstr_sendx(hub, 'PUBLISH', 'state', 'up', null)
    await untilAllHave([node, witness], 'state', 'up')
  })

  it('warns once of a key that keeps flipping, and ends with its last value', async () => {
    const listeners = process.listeners('warning')
    const warnings: string[] = []
    process.removeAllListeners('warning').on('warning', ({ message }) => warnings.push(message))
    try {
      const node = network.add()
      using peer = new Dealer({ linger: 0 })
      peer.connect(await node.gossip.bind(ANY_PORT))
      const warned = once(process, 'warning')
      await peer.send(Buffer.from('aaa00101', 'hex'))
      for (const value of `${'ab'.repeat(200)}c`)
        await peer.send(
          Buffer.from(`aaa00201016b00000001${Buffer.from(value).toString('hex')}00000000`, 'hex'),
        )
      await Promise.all([warned, untilAllHave([node], 'k', 'c')])
      assert.match(warnings.join('\n'), /^The gossip key "k" keeps flipping[^\n]*$/)
      assert.ok(node.updates.length < 200)
    } finally {
      process.removeAllListeners('warning')
      for (const each of listeners) process.on('warning', each)
    }
  })

  describe('if one of two C nodes changes a key quickly', () => {
    const VALUES = ['1', '2', '3', '4', '5', '6']

    /** Starts a C node that keeps a client that is silent for over a second, as on a busy machine. */
    function startPatient(): ReturnType<typeof start> {
      const [actor, endpoint] = start()
      C.zstr_sendx(actor, 'SET', 'server/timeout', '600000', null)
      return [actor, endpoint]
    }

    /** Reads a C node's updates until it has this key. Returns the values that `k` had until then. */
    async function readUntil(actor: Pointer<'zactor_t'>, key: string): Promise<unknown[]> {
      const values: unknown[] = []
      await until(() => {
        while (C.zstr_recv_nowait(actor) === 'DELIVER') {
          const name = C.zstr_recv(actor)
          const value = C.zstr_recv(actor)
          if (name === key) return true
          if (name === 'k') values.push(value)
        }
        return false
      })
      return values
    }

    /** Connects a second C node to `endpoint`, and publishes all values at the first before an echo can return. */
    async function change(first: Pointer<'zactor_t'>, endpoint: string): Promise<Pointer<'zactor_t'>> {
      const [second] = startPatient()
      const [link, address] = await network.forward(endpoint)
      let pause: Promise<unknown> = Promise.resolve()
      link.through = (direction) =>
        direction === 'toBackend' ? mapChunks((chunk) => pause.then(() => chunk)) : undefined
      C.zstr_sendx(second, 'CONNECT', address, null)
      C.zstr_sendx(second, 'PUBLISH', 'connected', '', null)
      await readUntil(first, 'connected')

      for (const value of VALUES) C.zstr_sendx(first, 'PUBLISH', 'k', value, null)
      C.zstr_sendx(first, 'PUBLISH', 'published', '', null)
      pause = readUntil(first, 'published')
      await pause
      return second
    }

    it('warns if they are connected to each other, even without a cycle', async () => {
      const [first, endpoint] = startPatient()
      const node = network.add()
      node.gossip.connect(endpoint)
      node.gossip.publish('listening', '')
      await readUntil(first, 'listening')
      const warnings = await collectWarnings(() =>
        Promise.all([once(process, 'warning'), change(first, endpoint)]),
      )
      assert.match(warnings.join(), /"k" keeps flipping.* without a cycle, and not to each other$/)
    })

    it('delivers each value once, if both are connected only to a Gossip', async () => {
      const [first] = startPatient()
      const node = network.add()
      const endpoint = await node.gossip.bind(ANY_PORT)
      C.zstr_sendx(first, 'CONNECT', endpoint, null)
      const second = await change(first, endpoint)
      assert.deepEqual(await readUntil(second, 'published'), VALUES)

      // Each marker follows the echoes of its sender, so a returning value would arrive before it
      C.zstr_sendx(second, 'PUBLISH', 'echoed', '', null)
      assert.deepEqual(await readUntil(first, 'echoed'), [])
      C.zstr_sendx(first, 'PUBLISH', 'done', '', null)
      assert.deepEqual(await readUntil(second, 'done'), [])
      assert.deepEqual(historyOf(node, 'k'), VALUES)
    })
  })
})
