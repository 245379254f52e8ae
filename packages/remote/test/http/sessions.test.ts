import assert from 'node:assert/strict'
import { HttpGateway } from '../../src/http.ts'
import { type Daemon, method, Nameserver } from '../../src/index.ts'
import { withStoppedClock } from '../helpers/clock.ts'
import { useFixtures } from '../helpers/fixtures.ts'

class Basket {
  #count = 0

  @method add(): number {
    return ++this.#count
  }
}

describe('a shared session of the HTTP gateway', () => {
  const { daemon: start, context, also } = useFixtures()

  it('outlasts the cached description, and moves only when its service has ended or withdraws the interface', async () => {
    const { address: nameserver } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const names = Array.from({ length: 10 }, (_, index) => `com.foo.basket${index}`)
    const startService = async (): Promise<Daemon> => {
      const daemon = await start({ nameserver })
      for (const name of names) daemon.provide(name, Basket, { instance: 'session' })
      await daemon.registered
      return daemon
    }
    const first = await startService()
    const { url } = also(await HttpGateway.start({ context: context({ nameserver }), sharedSessions: true }))
    const add = async (name: string): Promise<unknown> =>
      (await fetch(`${url}call/${name}/add`, { method: 'POST' })).json()
    const addToAll = async (): Promise<unknown[]> => [...new Set(await Promise.all(names.map(add)))]
    assert.deepEqual(await addToAll(), [1])
    const second = await startService()
    await withStoppedClock(async (advance) => {
      for (const count of [2, 3]) {
        advance(10_001)
        assert.deepEqual(await addToAll(), [count])
      }
      await first.close()
      advance(10_001)
      assert.deepEqual(await addToAll(), [1])
      await startService()
      second.unprovide('com.foo.basket0')
      await second.registered
      assert.match(JSON.stringify(await add('com.foo.basket0')), /no longer provided/)
      assert.equal(await add('com.foo.basket0'), 1)
    })
  })
})
