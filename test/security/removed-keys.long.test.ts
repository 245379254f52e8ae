import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Authenticator, type CurveServerOptions, type Pull, type Push } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { ada, assertGreeted, guest, Scene, service, statusAt } from './scene.ts'

describePatched('a connected client whose key is removed', () => {
  let scene: Scene
  let root: string
  beforeEach(() => {
    scene = new Scene()
    root = mkdtempSync(join(tmpdir(), 'czmq-removed-'))
  })
  afterEach(() => {
    scene.close()
    rmSync(root, { recursive: true })
  })

  async function admit(server: Pull, address: string, certificate = ada): Promise<Push> {
    const client = scene.connect(address, certificate)
    assert.equal(await statusAt(client), 200)
    await assertGreeted(server)
    return client
  }

  /** Serves a new directory, and connects Ada. */
  async function start(settings: Partial<CurveServerOptions> = {}) {
    const directory = join(mkdtempSync(join(root, 'service-')), 'clients')
    mkdirSync(directory)
    await ada.save(join(directory, 'ada'))
    await guest.save(join(directory, 'guest'))
    const served = await scene.serve({ allow: directory, ...settings })
    return { ...served, directory, client: await admit(served.server, served.address) }
  }

  async function assertDisconnected({ events }: Push): Promise<void> {
    assert.equal((await events.receive({ timeout: 20_000 })).type, 'disconnect')
  }

  async function assertStillConnected(server: Pull, client: Push): Promise<void> {
    const types: string[] = []
    client.events.on('disconnect', ({ type }) => types.push(type))
    await client.send('hello')
    await assertGreeted(server)
    assert.deepEqual(types, [])
  }

  it('is disconnected after a deletion, an emptied file, a missing directory or a new list', async () => {
    const [deleted, emptied, missing, replaced] = [await start(), await start(), await start(), await start()]
    const other = await admit(deleted.server, deleted.address, guest)

    rmSync(join(deleted.directory, 'ada'))
    writeFileSync(join(emptied.directory, 'ada'), '')
    rmSync(missing.directory, { recursive: true })
    replaced.authenticator.curve([guest], { domain: replaced.server.zapDomain ?? '' })

    for (const { client } of [deleted, emptied, missing, replaced]) await assertDisconnected(client)
    assert.equal(await statusAt(deleted.client), 400)
    await assertStillConnected(deleted.server, other)
  })

  it('is disconnected from any CURVE server whose setting is removed', async () => {
    const authenticator = new Authenticator({ context: scene.context, curve: [ada] })
    const server = scene.pull({ curveServer: true, curveSecretKey: service.secretKey })
    const client = await admit(server, await server.bind('tcp://127.0.0.1:*'))
    authenticator.curve(null)
    await assertDisconnected(client)
    assert.equal(await statusAt(client), 400)
  })

  it('stays connected if only a handler has admitted it, and that handler is removed', async () => {
    const authenticator = new Authenticator({ context: scene.context }).use(() => ({ status: 200 }))
    const server = scene.pull({ curveServer: true, curveSecretKey: service.secretKey })
    const client = await admit(server, await server.bind('tcp://127.0.0.1:*'))
    const witness = await start()
    const types: string[] = []
    client.events.on('disconnect', ({ type }) => types.push(type))

    authenticator.use(null)
    rmSync(join(witness.directory, 'ada'))
    await assertDisconnected(witness.client)
    await client.send('hello')
    await assertGreeted(server)
    assert.deepEqual(types, [])
  })

  it("is disconnected although another client's file is unreadable", async () => {
    const { server, address, directory, client } = await start()
    const other = await admit(server, address, guest)
    rmSync(join(directory, 'guest'))
    symlinkSync('guest', join(directory, 'guest'))
    rmSync(join(directory, 'ada'))
    await assertDisconnected(client)
    await other.send('hello')
    await assertGreeted(server)

    rmSync(join(directory, 'guest'))
    await assertDisconnected(other)
  })

  it('stays connected with disconnectRemoved: false, or while its file is unreadable', async () => {
    const [kept, unreadable, witness] = [
      await start({ disconnectRemoved: false }),
      await start(),
      await start(),
    ]
    for (const { directory } of [kept, unreadable]) rmSync(join(directory, 'ada'))
    symlinkSync('ada', join(unreadable.directory, 'ada'))

    // The same check that disconnects this client would disconnect the others
    rmSync(join(witness.directory, 'ada'))
    await assertDisconnected(witness.client)
    for (const { server, client } of [kept, unreadable]) await assertStillConnected(server, client)
  })
})
