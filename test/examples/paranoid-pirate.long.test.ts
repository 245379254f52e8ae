import assert from 'node:assert/strict'
import { createIpcAddresses, endPrograms, start } from './program.ts'

/** Milliseconds between heartbeats. */
const HEARTBEAT_MS = 400

describe('the paranoid pirate example', () => {
  afterEach(endPrograms)

  it('replies after a busy worker and then the queue are killed', async () => {
    const [clients = '', workers = ''] = createIpcAddresses(2)
    const queue = start('paranoid-pirate/queue', clients, workers, HEARTBEAT_MS)
    const ada = start('paranoid-pirate/worker', 'Ada', 600_000, workers, HEARTBEAT_MS)
    await queue.line(/has connected$/)
    const client = start('lazy-pirate/client', clients, 2000, 100)
    client.say('one')
    await ada.line(/working on one/)
    await ada.kill()
    await queue.line(/is silent$/)
    const bob = start('paranoid-pirate/worker', 'Bob', 0, workers, HEARTBEAT_MS)
    await client.line(/^one: answered by Bob$/)

    await queue.kill()
    await bob.line(/connecting again in 100 ms/)
    await bob.line(/connecting again in 200 ms/)
    client.say('two')
    await client.line(/^two: no answer to attempt 1$/)
    const anew = start('paranoid-pirate/queue', clients, workers, HEARTBEAT_MS)
    await client.line(/^two: answered by Bob$/)
    client.finish()
    await client.endsWith(0)
    assert.deepEqual(
      client.lines.filter((each) => !each.includes('no answer')),
      ['one: answered by Bob', 'two: answered by Bob'],
    )
    await bob.end()
    await anew.end('SIGINT')
  })
})
