// Gives a Gossip its key pair outside `keys`, and then follows the error's advice. Prints what others can do.

import { curveKeyPair, Dealer, Gossip } from '../../../src/index.ts'
import { Forwarder, mapChunks } from '../../helpers/forwarder.ts'

const ANY_PORT = 'tcp://127.0.0.1:0'
const DEADLINE_MS = 30_000
const SECRET = 'a secret value'
const keys = curveKeyPair()

/** Returns whether a peer without keys completes its handshake. */
async function acceptsAnyPeer(endpoint: string): Promise<boolean> {
  using peer = new Dealer({ linger: 0 })
  const { events } = peer
  peer.connect(endpoint)
  for (;;) {
    const { type } = await events.receive({ timeout: DEADLINE_MS })
    if (type.startsWith('handshake')) return type === 'handshake'
  }
}

/** Sends a value from a node to a hub, through a forwarder that records the bytes. */
async function exchange(hub: Gossip, node: Gossip, serverKey: string): Promise<object> {
  const endpoint = await hub.bind(ANY_PORT)
  const chunks: Buffer[] = []
  const link = new Forwarder(endpoint)
  link.through = () =>
    mapChunks((chunk) => {
      chunks.push(chunk)
      return chunk
    })

  node.connect(await link.start(), { serverKey })
  node.publish('key', SECRET)
  const { value } = await hub.receive({ timeout: DEADLINE_MS })
  const result = {
    hasArrived: value === SECRET,
    isReadable: Buffer.concat(chunks).includes(SECRET),
    acceptsAnyPeer: await acceptsAnyPeer(endpoint),
  }

  for (const each of [node, hub, link]) each.close()
  return result
}

let refusal: string | undefined
try {
  new Gossip({ name: 'hub', ...keys }).close()
} catch (error) {
  refusal = String(error)
}
const result = await exchange(new Gossip({ keys }), new Gossip({ keys: curveKeyPair() }), keys.publicKey)
console.log(JSON.stringify({ refusal, result }))
