import assert from 'node:assert/strict'
import { Router } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'
import { until } from '../helpers/until.ts'
import { closeAll, nextEvent, open } from './ends.ts'

type Name = 'a' | 'b'
type Step = 'bind' | 'connect'

/** The node that starts, and the order of its two connections. */
const STARTS: Record<string, [Name, Step[]]> = {
  'a binds': ['a', ['bind', 'connect']],
  'a connects': ['a', ['connect', 'bind']],
  'b binds': ['b', ['bind', 'connect']],
  'b connects': ['b', ['connect', 'bind']],
}

/** Starts the node a, and then runs the script. After each start, both nodes must hear each other. */
async function runMesh(script: string, options: { immediate: boolean }): Promise<void> {
  const addresses = {
    a: `tcp://127.0.0.1:${await freePort('tcp')}`,
    b: `tcp://127.0.0.1:${await freePort('tcp')}`,
  }
  const create = (routingId: Name) =>
    open(new Router({ routingId, linger: 0, reconnectInterval: 10, ...options }))
  const nodes: Partial<Record<Name, Router>> = { a: create('a') }
  await nodes.a?.bind(addresses.a)
  nodes.a?.connect(addresses.b)

  for (const start of script.split(', ')) {
    const [name, steps] = STARTS[start] as [Name, Step[]]
    const peerName = name === 'a' ? 'b' : 'a'
    const peer = nodes[peerName] as Router
    await stop(nodes[name], peer)
    const node = create(name)
    nodes[name] = node
    for (const step of steps) {
      const handshakes = [node, peer].map((each) => nextEvent(each, 'handshake'))
      await node[step](addresses[step === 'bind' ? name : peerName])
      await Promise.all(handshakes)
      // A socket learns of a connection when it is used
      assert.deepEqual([node.readable, peer.readable], [false, false])
    }
    await node.send([peerName, start])
    await peer.send([name, start])
    const received = await Promise.all([peer, node].map((each) => each.receive({ timeout: 30_000 })))
    assert.deepEqual(received.map(String), [`${name},${start}`, `${peerName},${start}`])
  }
}

async function stop(node: Router | undefined, peer: Router): Promise<void> {
  if (!node) return
  let disconnects = 0
  peer.events.on('disconnect', () => void disconnects++)
  node.close()
  await until(() => disconnects >= 2)
}

describePatched('two Routers that connect to each other', () => {
  afterEach(closeAll)

  for (const script of [
    'b connects, b connects, b connects',
    'b connects, b binds, b binds',
    'b connects, a binds, b binds',
    'b binds, a binds, b binds',
    'b binds, a connects, a connects',
  ])
    it(`survive these starts: ${script}`, () => runMesh(script, { immediate: false }))

  for (const first of ['b binds', 'b connects'])
    for (const second of Object.keys(STARTS))
      it(`survive these starts with immediate: ${first}, ${second}`, () =>
        runMesh(`${first}, ${second}`, { immediate: true }))
})
