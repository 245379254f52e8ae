import assert from 'node:assert/strict'
import { chmodSync, mkdirSync } from 'node:fs'
import { applySecurity } from '../../src/cli/security.ts'
import { freshFolder } from '../helpers/folder.ts'
import { ada, assertGreeted, guest, Scene, service, statusAt } from '../security/scene.ts'

describe("the command's CURVE options", () => {
  const folder = freshFolder()
  let scene: Scene
  let certificate: string
  beforeEach(async () => {
    scene = new Scene()
    certificate = `${folder()}/service`
    await service.save(certificate)
    mkdirSync(`${folder()}/clients`)
    await ada.toPublic().save(`${folder()}/clients/ada`)
  })
  afterEach(() => scene.close())

  for (const path of ['clients', 'clients/ada'])
    it(`admit only the keys of --allow ${path}`, async () => {
      const server = scene.pull()
      await applySecurity(server, { certificate, allow: [`${folder()}/${path}`] })
      const address = await server.bind('tcp://127.0.0.1:*')
      assert.equal(await statusAt(scene.connect(address, guest)), 400)
      scene.connect(address, ada)
      await assertGreeted(server)
    })

  it('are refused if they are incomplete, or if all users can read the secret key', async () => {
    const [server, allow] = [scene.pull(), ['*']]
    await assert.rejects(applySecurity(server, { allow }), /needs --certificate/)
    await assert.rejects(applySecurity(server, { certificate }), /needs --server-key/)
    chmodSync(`${certificate}_secret`, 0o444)
    await assert.rejects(applySecurity(server, { certificate, allow }), /Every user/)
    await applySecurity(server, { certificate, allow, allowExposed: true })
  })
})
