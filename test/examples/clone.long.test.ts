import assert from 'node:assert/strict'
import { Context, Dealer, Push, Subscriber } from '../../src/index.ts'
import { SharedClock } from '../helpers/shared-clock.ts'
import { createIpcAddresses, endPrograms, start } from './program.ts'

const INTERVAL_MS = 500
const TIMEOUT_MS = 3000

describe('the clone example', function () {
  this.timeout(180_000)
  let clock: SharedClock
  beforeEach(() => {
    clock = new SharedClock()
  })
  afterEach(async () => {
    await endPrograms()
    clock.close()
  })

  it('replicates values to all clients, and supports sub-trees and expiring keys', async () => {
    const [folder = ''] = createIpcAddresses(1)
    const address = `${folder}-10`
    const server = start('clone/server', address, INTERVAL_MS)
    const ada = start('clone/client', '', 30_000, address)
    ada.say('/weather/berlin rain')
    ada.say('/traffic/berlin jam')
    ada.say('/weather/rome fog 1')
    await ada.line(/^\/weather\/rome was removed$/)

    const bob = start('clone/client', '/weather/', 30_000, address)
    await bob.line(/^client: follows/)
    assert.deepEqual(bob.lines.slice(0, -1), ['/weather/berlin = rain'])
    ada.say('/traffic/berlin')
    ada.say('/weather/berlin snow')
    await bob.line(/^\/weather\/berlin = snow$/)
    bob.say('/traffic/rome calm')
    await bob.line(/is not in \/weather\/$/)
    bob.say('/weather/oslo ice')
    await ada.line(/^\/weather\/oslo = ice$/)
    assert.equal(bob.lines.filter((each) => each.includes('/traffic/')).length, 1)
    assert.ok(ada.lines.includes('/traffic/berlin was removed'))
    bob.finish()
    await bob.endsWith(0)
    await ada.end()
    await server.end()
  })

  it('fails over to the backup with all values, and lets the primary rejoin as backup', async () => {
    const [folder = ''] = createIpcAddresses(1)
    const [one, two] = [`${folder}-20`, `${folder}-10`]
    const first = start('clone/server', one, INTERVAL_MS, two)
    await first.line(/^server: ready$/)
    const client = start('clone/client', '', TIMEOUT_MS, one, two)
    client.say('a 1')
    client.say('b 2')
    await client.line(/^b = 2$/)
    await first.line(/^server: active$/)
    const second = start('clone/server', two, INTERVAL_MS, one)
    await second.line(/^server: follows/)
    const watcher = start('clone/client', '', TIMEOUT_MS, one, two)
    await watcher.line(/^b = 2$/)

    await first.kill()
    client.say('c 3')
    await second.line(/^server: active$/)
    await client.line(/follows .*-10$/)
    await Promise.all([client, watcher].map((each) => each.line(/^c = 3$/)))
    const restarted = start('clone/server', one, INTERVAL_MS, two)
    await restarted.line(/^server: follows/)
    client.say('d 4')
    await Promise.all([client, watcher].map((each) => each.line(/^d = 4$/)))
    assert.deepEqual(
      client.lines.filter((each) => !each.startsWith('client: ')),
      ['a = 1', 'b = 2', 'c = 3', 'd = 4'],
      'nothing was lost, and nothing came twice',
    )
    client.finish()
    await client.endsWith(0)
    await watcher.end()
    await second.end()
    await restarted.end()
  })

  it('uses the Clustered Hashmap Protocol on the wire', async () => {
    const [folder = ''] = createIpcAddresses(1)
    const server = start('clone/server', `${folder}-10`, INTERVAL_MS)
    const context = new Context()
    try {
      const updates = new Subscriber({ context })
      updates.subscribe()
      updates.connect(`${folder}-11`)
      const shown = async (socket: Subscriber | Dealer): Promise<string[]> => {
        const frames = await socket.receive({ timeout: 40_000 })
        return frames.map((each, index) => (index === 1 ? each.toString('hex') : String(each)))
      }
      assert.deepEqual(await shown(updates), ['HUGZ', '0000000000000000', '', '', ''])
      const changes = new Push({ context, linger: 0 })
      changes.connect(`${folder}-12`)
      await changes.send(['/a/b', Buffer.alloc(8), '0123456789abcdef', 'ttl=60\n', 'value'])
      let update = await shown(updates)
      while (update[0] === 'HUGZ') update = await shown(updates)
      const expected = ['/a/b', '0000000000000001', '0123456789abcdef', 'ttl=60\n', 'value']
      assert.deepEqual(update, expected)
      const snapshots = new Dealer({ context, linger: 0 })
      snapshots.connect(`${folder}-10`)
      await snapshots.send(['ICANHAZ?', '/a/'])
      assert.deepEqual(await shown(snapshots), expected)
      assert.deepEqual(await shown(snapshots), ['KTHXBAI', '0000000000000001', '', '', '/a/'])
    } finally {
      context.close()
    }
    await server.end('SIGINT')
  })
})
