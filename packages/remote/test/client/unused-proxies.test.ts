import assert from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import {
  type Context,
  current,
  type Daemon,
  Nameserver,
  ping,
  type Remote,
  SessionExpired,
} from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe("a proxy's first call after a restart", () => {
  const { daemon: start, context, also } = useFixtures()
  let written: unknown[]
  const service = {
    use: (database: string): void => void current().session.set('database', database),
    insert: (): void => void written.push(current().session.get('database') ?? 'production'),
    price: (): number => 42,
  }
  type Proxy = Remote<typeof service>
  type Way = (com: Context, name: string, daemon: Daemon) => Proxy | Promise<Proxy>

  const connect: Way = (com, name, { address }) => com.connect<typeof service>(address, name)
  const locate: Way = (com, name) => com.locate<typeof service>(name)
  const byName: Way = (com, name) => com.proxy<typeof service>(`name:${name}`)

  async function serve(way: Way, place: 'the same address' | 'another address') {
    written = []
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const startAt = async (address: string): Promise<Daemon> => {
      const daemon = await start({ address, nameserver: names.address })
      daemon.provide('com.foo.login', service, { sessions: true })
      daemon.provide('com.foo.rows', service, { sessions: true })
      daemon.provide('com.foo.prices', service)
      await daemon.registered
      return daemon
    }
    let daemon = await startAt('tcp://127.0.0.1:*')
    const lost: string[] = []
    const com = context({ nameserver: names.address, lost: (address) => void lost.push(address) })

    const restart = async (): Promise<void> => {
      const { address } = daemon
      await daemon.close()
      await until(() => lost.includes(address))
      daemon = await startAt(place === 'the same address' ? address : 'tcp://127.0.0.1:*')
    }
    return { restart, make: async (name: string) => way(com, `com.foo.${name}`, daemon) }
  }

  for (const [title, way, place] of [
    ['connect', connect, 'the same address'],
    ['locate', locate, 'the same address'],
    ['locate', locate, 'another address'],
    ['proxy', byName, 'the same address'],
    ['proxy', byName, 'another address'],
  ] as const)
    describe(`at ${place}, with ${title}()`, () => {
      it("fails once if another proxy's state was lost", async () => {
        const { make, restart } = await serve(way, place)
        const login = await make('login')
        const rows = await make('rows')
        await login.use('staging')
        await restart()
        const together = [login.use('staging'), rows.insert(), rows.insert()]
        await Promise.all(together.map((each) => assert.rejects(each, SessionExpired)))
        for (const each of together) await assert.rejects(each, /Restore that state.*repeat the call/)
        await login.use('staging')
        await rows.insert()
        assert.deepEqual(written, ['staging'])
      })

      it('succeeds if the lost session had no state, or the interface has no sessions', async () => {
        const stateless = await serve(way, place)
        const login = await stateless.make('login')
        await ping(login)
        await (await stateless.make('prices')).price()
        await stateless.restart()
        await login.use('staging')

        const { make, restart } = await serve(way, place)
        const prices = await make('prices')
        await (await make('login')).use('staging')
        await restart()
        assert.equal(await prices.price(), 42)
      })

      it('succeeds if the proxy was made after the loss', async () => {
        const { make, restart } = await serve(way, place)
        await (await make('login')).use('staging')
        await restart()
        await (await make('login')).use('testing')
        await (await make('rows')).insert()
        assert.deepEqual(written, ['testing'])
      })
    })
})
