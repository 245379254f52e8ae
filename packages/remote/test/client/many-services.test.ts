import assert from 'node:assert/strict'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { type Daemon, Nameserver, type Remote } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { Program, RUNNER } from '../helpers/programs.ts'

interface WhoAmIApi {
  who(): number
}

describe('many services with the same interface', () => {
  const { daemon: start, context, also } = useFixtures()
  const folder = freshFolder()
  const MANY = 80
  let names: Nameserver
  let daemons: Daemon[]

  beforeEach(async () => {
    names = also(await Nameserver.start({ address: `ipc://${folder()}/names`, grace: 0 }))
    // All services register over one connection, but each listens at its own address
    daemons = await Promise.all(
      Array.from({ length: MANY }, (_, index) =>
        start({ address: `ipc://${join(folder(), String(index))}` }),
      ),
    )
    const nameserver = context({ nameserver: names.address }).nameserver()
    for (const [index, each] of daemons.entries()) {
      each.provide('com.foo.who', { who: () => index })
      await nameserver.register(each.address, ['com.foo.who'], `/who/${index}`)
    }
  })

  const calledBy = async (who: Remote<WhoAmIApi>): Promise<Set<number>> => {
    const called = new Set<number>()
    for (let call = 0; call < 4 * MANY; call++) called.add(await who.who())
    return called
  }

  it('are split into subsets: each client calls at most 32 services, and clients get different subsets', async () => {
    const located = await Promise.all(
      [1, 2].map(() =>
        context({ nameserver: names.address }).locate<WhoAmIApi>('com.foo.who', { balance: 'roundRobin' }),
      ),
    )
    const [one = new Set(), other = new Set()] = await Promise.all(located.map(calledBy))
    for (const { size } of [one, other]) assert(size > 10 && size <= 32, `${size} were called`)
    assert.notDeepEqual([...one].sort(), [...other].sort())
  })

  it('are chosen by sticky key, and the same key selects the same service for all clients', async () => {
    const balance = { sticky: 'ada' }
    const located = await Promise.all(
      [1, 2].map(() => context({ nameserver: names.address }).locate<WhoAmIApi>('com.foo.who', { balance })),
    )
    const [one, other] = await Promise.all(located.map(async (each) => each.who()))
    assert.equal(one, other)
  })

  it('are still called over the existing connections when the client runs out of file descriptors', async () => {
    const limited = ['-c', 'ulimit -n 256; exec "$0" "$@"', process.execPath, RUNNER]
    const client = also(
      new Program('sh', [...limited, join(import.meta.dirname, '../helpers/few-files.ts'), names.address]),
    )
    assert.match(await client.readLine(), /^answered 200 by [34]$/)
    assert.equal(await client.waitForExit(), 0)
  })
})
