import assert from 'node:assert/strict'
import { once } from 'node:events'
import { renameSync } from 'node:fs'
import { join } from 'node:path'
import { Certificate, CertificateStore } from 'czmq'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import {
  AccessDenied,
  call,
  current,
  type DaemonOptions,
  Nameserver,
  type Remote,
  type User,
} from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

interface WhoAmIApi {
  who(): User | null
}

describe('names and roles in certificates', () => {
  const { daemon, context, also } = useFixtures()
  const folder = freshFolder()
  const service = Certificate.generate()
  const ada = Certificate.generate({ metadata: { name: 'Ada', roles: 'trader, guest' } })
  const user = { name: 'Ada', roles: ['trader', 'guest'] }

  /** Starts a service, and returns a function that connects to it with a given certificate. */
  const asked = async (
    options: Partial<DaemonOptions>,
  ): Promise<(certificate: Certificate) => Remote<WhoAmIApi>> => {
    const made = await daemon({ certificate: service, ...options })
    made.provide('com.foo.who', { who: () => current().user })
    return (certificate) =>
      context({ certificate }).connect<WhoAmIApi>(`${made.address}#${service.publicKey}`, 'com.foo.who')
  }

  it('identify the caller to methods and rules', async () => {
    const bob = Certificate.generate({ metadata: { name: 'Bob' } })
    const as = await asked({
      clients: new Map([ada, bob].map((each) => [each.publicKey, each])).values(),
      rules: [{ allow: 'call', roles: ['trader'] }],
    })
    assert.deepEqual(await as(ada).who(), user)
    await assert.rejects(async () => as(bob).who(), AccessDenied)
  })

  it("are taken from the service's copy of the certificate, not the client's", async () => {
    const { publicKey } = ada
    for (const clients of ['*' as const, [publicKey], [{ publicKey, metadata: [['email', 'a@b'] as const] }]])
      assert.equal(await (await asked({ clients }))(ada).who(), null)
  })

  it('are read from a directory, including certificates that are added later', async () => {
    const clients = new CertificateStore(folder())
    await clients.add(ada)
    const as = await asked({ clients: folder() })
    assert.deepEqual(await as(ada).who(), user)
    const bob = Certificate.generate({ metadata: { roles: 'guest' } })
    await clients.add(bob)
    assert.deepEqual(await as(bob).who(), { name: '', roles: ['guest'] })
  })

  it("cannot be read while the 'clients' directory is missing, so calls wait until the directory is restored", async () => {
    const clients = join(folder(), 'clients')
    await new CertificateStore(clients).add(ada)
    const as = await asked({ clients })
    renameSync(clients, `${clients}.away`)
    const warned = once(process, 'warning')
    const calling = Promise.resolve(as(ada).who())
    assert.match(String(await warned), /clients' does not exist/)
    renameSync(`${clients}.away`, clients)
    assert.deepEqual(await calling, user)
  })

  it("are available in the handshake function, but a token's user takes precedence in calls", async () => {
    const comers: unknown[] = []
    const as = await asked({
      clients: [ada],
      handshake: () => void comers.push(current().user),
      authentication: { policy: 'optional', validate: (name) => ({ name, roles: [] }) },
    })
    const com = as(ada)
    assert.deepEqual(await com.who(), user)
    assert.deepEqual(comers, [user])
    assert.deepEqual(await call(com, { token: 'Eve' }).who(), { name: 'Eve', roles: [] })
  })

  it("can be used in a nameserver's rules, but only if the nameserver has the 'clients' option", async () => {
    const options = {
      address: 'tcp://127.0.0.1:*',
      certificate: service,
      rules: [{ allow: 'register' as const, roles: ['trader'] }],
    }
    await assert.rejects(Nameserver.start(options), /need the option clients/)
    const bob = Certificate.generate()
    const names = also(await Nameserver.start({ ...options, clients: [ada, bob] }))
    const register = (certificate: Certificate, name: string) =>
      context({ certificate, nameserver: `${names.address}#${service.publicKey}` })
        .nameserver()
        .register('tcp://127.0.0.1:1', [], name)
    await register(ada, '/ada')
    await assert.rejects(async () => register(bob, '/bob'), AccessDenied)
  })
})
