import assert from 'node:assert/strict'
import { Gossip, liveHandles } from '../../src/index.ts'
import { collectRepeatedly, collectUntil } from '../helpers/gc.ts'

const WAIT_OPTIONS = { timeout: 30_000 }

async function createDropped(use: (node: Gossip) => unknown): Promise<WeakRef<Gossip>> {
  const node = new Gossip()
  await use(node)
  return new WeakRef(node)
}

describe('a Gossip that no code uses', () => {
  it('serves until it is closed, if it is bound or has published', async () => {
    let endpoint = ''
    const hub = await createDropped(async (node) => {
      endpoint = await node.bind('tcp://127.0.0.1:0')
    })
    const announcer = await createDropped((node) => {
      node.connect(endpoint)
      node.publish('stock', 'here')
    })
    try {
      await collectRepeatedly(3)
      assert.deepEqual([hub.deref()?.closed, announcer.deref()?.closed], [false, false])
      using reader = new Gossip()
      reader.connect(endpoint)
      assert.deepEqual(await reader.receive(WAIT_OPTIONS), { key: 'stock', value: 'here' })
    } finally {
      for (const each of [hub, announcer]) each.deref()?.close()
    }
    await collectUntil(() => !hub.deref() && !announcer.deref())
  })

  it('is garbage-collected if it only connects, or has failed to bind', async () => {
    const before = liveHandles()
    await createDropped(async (node) => {
      node.connect('inproc://absent-gossip-hub')
      await assert.rejects(node.bind('tcp://'))
    })
    await collectUntil(() => liveHandles() <= before)
  })
})
