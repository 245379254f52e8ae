import assert from 'node:assert/strict'
import { Dealer } from 'czmq'
import { expose, ping, SessionExpired } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('a daemon', function () {
  this.timeout(180_000)
  const { daemon: start, context, also } = useFixtures()

  it('releases an object only once if a client sends the same release message twice', async () => {
    const daemon = await start()
    const shared = expose({ use: () => 1 })
    daemon.provide('com.foo.lender', { lend: () => shared })
    const peer = also(new Dealer({ linger: 0 }))
    peer.connect(daemon.address)
    const say = (command: string, header: object): Promise<void> =>
      peer.send(['', command, JSON.stringify(header)])
    const ask = async (command: string, header: object): Promise<{ code?: number; result?: unknown }> => {
      await say(command, header)
      for (;;) {
        const [, answered, json] = (await peer.receive({ timeout: 60_000 })).map(String)
        if (answered !== 'PING') return JSON.parse(json ?? '') as { code?: number; result?: unknown }
      }
    }
    await ask('HELLO', { version: '2.0' })
    const lend = { interface: 'com.foo.lender', method: 'lend', args: [] }
    const { result } = await ask('CALL', { id: 1, ...lend })
    const { object } = (result as { v: { object: number } }).v
    await ask('CALL', { id: 2, ...lend })
    const use = { object, method: 'use', args: [] }
    for (const seq of [1, 1]) await say('DROP', { refs: [[object, 1]], seq })
    assert.equal((await ask('CALL', { id: 3, ...use })).result, 1)
    await say('DROP', { refs: [[object, 1]], seq: 2 })
    assert.equal((await ask('CALL', { id: 4, ...use })).code, 10)
  })

  it('replies with SessionExpired to a call from a client without a session', async () => {
    const daemon = await start()
    const stranger = also(new Dealer({ linger: 0 }))
    stranger.connect(daemon.address)
    await stranger.send(['', 'CALL', '{"id":7,"interface":"a.b","method":"m","args":[]}'])
    const [, command, json] = (await stranger.receive({ timeout: 60_000 })).map(String)
    assert.equal(command, 'FAIL')
    assert.deepEqual(JSON.parse(json ?? ''), { id: 7, code: 6, error: 'The session has expired' })
    assert.equal(new SessionExpired('').code, 6)
  })

  it('applies backpressure to a stream of large items if the client reads slowly', async () => {
    const daemon = await start()
    let made = 0
    const large = { text: 'x'.repeat(2 ** 20) }
    daemon.provide('com.foo.many', {
      *many(count: number) {
        for (let each = 0; each < count; each++) {
          made++
          yield large
        }
      },
    })
    const many = context().connect<{ many(count: number): Generator<typeof large> }>(
      daemon.address,
      'com.foo.many',
    )
    const iterator = many.many(20)[Symbol.asyncIterator]()
    assert.equal((await iterator.next()).value?.text.length, 2 ** 20)
    for (let each = 0; each < 5; each++) await ping(many)
    assert(made < 5, `${made} were made for who has read one`)
    let left = 19
    while (!(await iterator.next()).done) left--
    assert.equal(left, 0)
  })
})
