import assert from 'node:assert/strict'
import { createIpcAddresses, endPrograms, start } from './program.ts'

describe('the freelance example', () => {
  afterEach(endPrograms)

  it('tries another server when one hangs or dies, and prints each reply once', async () => {
    const [one = '', two = ''] = createIpcAddresses(2)
    const ada = start('freelance/server', one, 'Ada')
    const bob = start('freelance/server', two, 'Bob')
    await ada.printed(1)
    await bob.printed(1)
    const client = start('freelance/client', 3000, 60_000, one, two)
    client.say('one')
    // On a busy machine, the second server may reply first
    const isAda = (await client.line(/^one: answered by (.*)/)) === 'Ada'
    const [first, other] = isAda ? [ada, bob] : [bob, ada]
    first.child.kill('SIGSTOP')
    client.say('two')
    await client.line(/^two: answered by/)
    // It replies to the request that it has missed, but the client ignores that
    first.child.kill('SIGCONT')
    await first.line(/: two$/)
    await other.kill()
    client.say('three')
    await client.line(/^three: answered by/)
    client.finish()
    await client.endsWith(0)
    const names = isAda ? ['Ada', 'Bob', 'Ada'] : ['Bob', 'Ada', 'Bob']
    assert.deepEqual(
      client.lines,
      ['one', 'two', 'three'].map((each, index) => `${each}: answered by ${names[index]}`),
    )
    await first.end()
  })

  it('queries all servers at once if the delay is 0, and reports a request that gets no reply', async () => {
    const places = createIpcAddresses(2)
    const lost = start('freelance/client', 0, 100, ...places)
    lost.say('one')
    lost.finish()
    await lost.endsWith(1)
    assert.deepEqual(lost.lines, ['one: no answer within 100 ms'])

    const servers = places.map((each, index) => start('freelance/server', each, `server ${index}`))
    const client = start('freelance/client', 0, 60_000, ...places)
    client.say('two')
    await Promise.all(servers.map((each) => each.line(/: two$/)))
    await client.line(/^two: answered by server [01]$/)
    client.finish()
    await client.endsWith(0)
    assert.equal(client.lines.length, 1)
    await Promise.all(servers.map((each) => each.end()))
  })
})
