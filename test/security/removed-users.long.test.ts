import assert from 'node:assert/strict'
import { renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Authenticator, type Pull, type Push, zauth } from '../../src/index.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { describePatched } from '../helpers/patched.ts'
import { ada, assertGreeted, greet, Scene, statusAt } from './scene.ts'

interface Connection {
  readonly server: Pull
  readonly client: Push
}

const ANY = 'tcp://127.0.0.1:*'
const USERS = new Map([['zoë', 'one']])

describePatched('a connected client whose user is removed, or whose address is denied,', () => {
  let scene: Scene
  let authenticator: Authenticator
  beforeEach(() => {
    scene = new Scene()
    authenticator = new Authenticator({ context: scene.context })
  })
  afterEach(() => scene.close())

  async function admitted(server: Pull, client: Push): Promise<Connection> {
    assert.equal(await statusAt(client), 200)
    await assertGreeted(server)
    return { server, client }
  }

  /** Connects the user zoë to a new server in a domain. */
  async function logIn(zapDomain: string): Promise<Connection> {
    const server = scene.pull({ plainServer: true, zapDomain })
    const client = scene.push({ plainUsername: 'zoë', plainPassword: 'one' })
    return admitted(server, greet(client, await server.bind(ANY)))
  }

  function logInWithMap(domain: string): Promise<Connection> {
    authenticator.plain(USERS, { domain })
    return logIn(domain)
  }

  async function logInWithFile(domain: string): Promise<Connection & { file: string }> {
    const file = join(temporaryFolder(), 'passwords')
    replaceFile(file, 'bob=two\nzoë=one\n')
    authenticator.plain(file, { domain })
    return { ...(await logIn(domain)), file }
  }

  function replaceFile(file: string, text: string): void {
    writeFileSync(`${file}.new`, text, { mode: 0o600 })
    renameSync(`${file}.new`, file)
  }

  async function assertRemoved({ client }: Connection): Promise<void> {
    assert.equal((await client.events.receive({ timeout: 40_000 })).type, 'disconnect')
    assert.equal(await statusAt(client), 400)
  }

  async function assertStillConnected({ server, client }: Connection): Promise<void> {
    await client.send('hello')
    await assertGreeted(server)
    await assert.rejects(client.events.receive({ timeout: 0 }), { code: 'EAGAIN' })
  }

  it('is disconnected if a file, a map or the setting lacks its user, and for no other change', async () => {
    const missing = await logInWithFile('missing')
    const changed = await logInWithFile('changed')
    const otherUser = await logInWithFile('other')
    const removed = await logInWithFile('removed')
    const replaced = await logInWithMap('replaced')
    const unset = await logInWithMap('unset')

    // The check that disconnects the last three clients would also disconnect the first three
    rmSync(missing.file)
    replaceFile(changed.file, 'zoë=new\n')
    replaceFile(otherUser.file, 'zoë=one\n')
    authenticator.deny('192.0.2.0/24')
    replaceFile(removed.file, 'bob=two\n')
    zauth.configurePlain(authenticator.handle, 'replaced', new Map([['bob', 'two']]))
    authenticator.plain(null, { domain: 'unset' })

    for (const each of [removed, replaced, unset]) await assertRemoved(each)
    for (const each of [missing, changed, otherUser]) await assertStillConnected(each)
  })

  it('stays connected if a handler has admitted it, or takes over from the list', async () => {
    authenticator.use(({ domain }) => {
      if (domain === 'decided') authenticator.plain(new Map(), { domain })
      return { status: 200 }
    })
    const decided = await logIn('decided')
    const unset = await logInWithMap('unset')
    const removed = await logInWithMap('removed')

    authenticator.plain(null, { domain: 'unset' })
    authenticator.plain(new Map(), { domain: 'removed' })
    await assertRemoved(removed)
    for (const each of [decided, unset]) await assertStillConnected(each)
  })

  it('is disconnected with any mechanism after a late allow, unless disconnectRemoved is false', async () => {
    async function connectWithKey(disconnectRemoved: boolean): Promise<Connection> {
      const { server, address } = await scene.serve({ allow: [ada], disconnectRemoved })
      return admitted(server, scene.connect(address, ada))
    }

    async function connectWithoutMechanism(address: string): Promise<Connection> {
      const server = scene.pull({ zapDomain: 'open' })
      return admitted(server, greet(scene.push(), await server.bind(address)))
    }

    authenticator.use(() => ({ status: 200 }))
    const exempt = await connectWithKey(false)
    const excluded = [
      await connectWithKey(true),
      await logIn('decided'),
      await connectWithoutMechanism(ANY),
      await connectWithoutMechanism('ws://127.0.0.1:*/feed'),
    ]

    authenticator.allow('192.0.2.1')
    for (const each of excluded) await assertRemoved(each)
    await assertStillConnected(exempt)
  })
})
