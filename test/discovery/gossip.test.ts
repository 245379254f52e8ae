import assert from 'node:assert/strict'
import { curveKeyPair, Gossip } from '../../src/index.ts'
import { freeAddress } from '../sockets/ends.ts'

describe('a gossip node:', () => {
  it('Gossip waits for its thread, without the event loop', () => {
    using node = new Gossip()
    node.publish('key', 'value')
    assert.equal(node.status(), 1)
  })

  it('inproc bypasses the keys of a Gossip', async () => {
    using server = new Gossip({ keys: curveKeyPair() })
    using client = new Gossip()
    client.connect(await server.bind(freeAddress('inproc')))
    client.publish('key', 'value')
    assert.deepEqual(await server.receive(), { key: 'key', value: 'value' })
  })
})
