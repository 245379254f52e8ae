import assert from 'node:assert/strict'
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { Certificate, CertificateStore } from 'czmq'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  AccessDenied,
  call,
  callLog,
  current,
  type DaemonOptions,
  method,
  oneway,
  type ProvideOptions,
  ping,
} from '../../src/index.ts'
import { withStoppedClock } from '../helpers/clock.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { collect } from '../helpers/serve.ts'
import { recordDeliveryWarnings } from '../helpers/warnings.ts'

class Vault {
  @method open(): { who(): string | undefined } {
    return this
  }

  @method who(): string | undefined {
    return current().user?.name
  }

  @method *items(): Generator<number> {
    yield* [1, 2]
  }

  @oneway note(): void {}
}

describe('the documented exceptions to access control:', () => {
  const { daemon: start, context } = useFixtures()
  const folder = freshFolder()
  const warnings = recordDeliveryWarnings()

  async function serve(options: Partial<DaemonOptions>, provideOptions: ProvideOptions = {}) {
    const [daemon, com] = [await start(options), context()]
    daemon.provide('com.foo.vault', Vault, provideOptions)
    return { daemon, com, vault: com.connect<Vault>(daemon.address, 'com.foo.vault') }
  }

  it('rules do not apply to a returned object, and their names are not checked', async () => {
    const { vault } = await serve({ rules: [{ allow: 'call', names: ['*.open', 'misspelt'] }] })
    await assert.rejects(vault.who(), AccessDenied)
    assert.equal(await vault.open().who(), undefined)
  })

  it("returned objects follow the daemon's policy, and open streams outlast their token", async () => {
    const users = new Map([['token', { name: 'Ada', roles: [] }]])
    const authentication = { cache: 0, validate: (token: string) => users.get(token) ?? null }
    const { vault } = await serve({ authentication }, { authentication: 'required' })
    const withToken = call(vault, { token: 'token' })
    const [opened, items] = [await withToken.open(), await withToken.items()]
    users.clear()
    for (const each of [vault, withToken]) await assert.rejects(each.who(), AccessDenied)
    assert.deepEqual([await opened.who(), await collect(items)], [undefined, [1, 2]])
  })

  it('a refused one-way method resolves, and hooks see neither the refusal nor a ping', async () => {
    const { daemon, com, vault } = await serve({ rules: [] })
    const seen: string[] = []
    daemon.use(callLog((entry) => seen.push(`daemon ${entry.method}`)))
    com.use((outgoing, next) => next().finally(() => seen.push(`context ${outgoing.method}`)))
    await vault.note()
    await ping(vault)
    assert.deepEqual(seen, ['context note'])
    assert.match(warnings.join(), /was not executed: "AccessDenied/)
  })

  it('a client whose certificate is removed keeps its connection, but loses its name', async () => {
    const [certificate, ada] = [Certificate.generate(), Certificate.generate({ metadata: { name: 'Ada' } })]
    await new CertificateStore(folder()).add(ada)
    const { daemon } = await serve({ certificate, clients: folder() })
    const address = `${daemon.address}#${certificate.publicKey}`
    const vault = context({ certificate: ada }).connect<Vault>(address, 'com.foo.vault')
    assert.equal(await vault.who(), 'Ada')
    for (const name of readdirSync(folder())) rmSync(join(folder(), name))
    await withStoppedClock(async (advance) => {
      advance(5001)
      await until(async () => (await vault.who()) === undefined)
    })
  })
})
