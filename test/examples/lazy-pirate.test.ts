import assert from 'node:assert/strict'
import { createIpcAddresses, endPrograms, start } from './program.ts'

describe('the lazy pirate example', () => {
  afterEach(endPrograms)

  it('retries while the server hangs or is down, and prints each reply once', async () => {
    const [address = ''] = createIpcAddresses(1)
    const server = start('lazy-pirate/server', address)
    const client = start('lazy-pirate/client', address, 1000, 100)
    client.say('one')
    await client.line(/^one: ONE$/)

    server.child.kill('SIGSTOP')
    client.say('two')
    await client.line(/^two: no answer to attempt 1$/)
    server.child.kill('SIGCONT')
    await client.line(/^two: TWO$/)

    await server.kill()
    client.say('three')
    await client.line(/^three: no answer to attempt 1$/)
    const anew = start('lazy-pirate/server', address)
    await client.line(/^three: THREE$/)
    client.finish()
    await client.endsWith(0)
    assert.deepEqual(
      client.lines.filter((each) => !each.includes('no answer')),
      ['one: ONE', 'two: TWO', 'three: THREE'],
    )
    await anew.end()
  })

  it('reports failure after the last attempt', async () => {
    const [address = ''] = createIpcAddresses(1)
    const client = start('lazy-pirate/client', address, 50, 2)
    client.say('one')
    client.finish()
    await client.endsWith(1)
    assert.deepEqual(client.lines, [
      'one: no answer to attempt 1',
      'one: no answer to attempt 2',
      'one: given up',
    ])
  })
})
