import assert from 'node:assert/strict'
import { mkdirSync, renameSync } from 'node:fs'
import { Authenticator, CertificateStore, zauth, zmq } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { ada, greet, Scene, service, statusAt } from './scene.ts'

const ANY = 'tcp://127.0.0.1:*'

describe('the allowed clients:', () => {
  let scene: Scene
  beforeEach(() => {
    scene = new Scene()
  })
  afterEach(() => scene.close())

  it('deny excludes a part of an allowed range, until allow takes that back', async () => {
    const { handle } = new Authenticator({ context: scene.context, allow: '127.0.0.0/8', deny: '127.0.0.1' })
    const address = await scene.pull({ zapDomain: 'shop' }).bind(ANY)
    assert.equal(await statusAt(greet(scene.push(), address)), 400)

    zauth.allow(handle, '127.0.0.1')
    assert.equal(await statusAt(greet(scene.push(), address)), 200)
    assert.deepEqual(await scene.messages(), [])
  })

  it('an address that is denied repeatedly is stored once', async () => {
    const { stdout, stderr } = await runCode(
      `import { Authenticator } from '$src/index.ts'
      const create = (count) => new Authenticator({ deny: Array(count).fill('10.1.2.3') })
      create(1).close()
      gc()
      const before = process.memoryUsage().heapUsed
      const authenticator = create(50_000)
      gc()
      console.log(process.memoryUsage().heapUsed - before)
      authenticator.close()`,
      { execArgv: ['--expose-gc'] },
    )
    assert.equal(stderr, '')
    assert.ok(Number.parseInt(stdout, 10) < 1_000_000, `the heap grew by ${stdout.trim()} bytes`)
  })

  it('a hidden certificate allows no client', async () => {
    const allow = temporaryFolder()
    await ada.toPublic().save(`${allow}/.ada`)
    assert.equal(await statusAt(scene.connect((await scene.serve({ allow })).address, ada)), 400)
  })

  it('a certificate that is moved to revoked/ allows no client', async () => {
    const store = new CertificateStore(temporaryFolder())
    await store.add(ada, { name: 'ada' })
    const { address } = await scene.serve({ allow: store })
    assert.equal(await statusAt(scene.connect(address, ada)), 200)

    mkdirSync(`${store.directory}/revoked`)
    renameSync(`${store.directory}/ada`, `${store.directory}/revoked/ada`)
    assert.equal(await statusAt(scene.connect(address, ada)), 400)
    assert.equal(await store.lookup(ada.publicKey), null)
  })

  it('a secret key that looks like a public key is not detected', async () => {
    // Any 32 bytes are a valid secret key, so this includes the bytes of a public key
    const curveSecretKey = ada.publicKey
    const { address } = await scene.serve({ allow: [curveSecretKey] })
    const keys = {
      curveServerKey: service.publicKey,
      curveSecretKey,
      curvePublicKey: zmq.curvePublic(curveSecretKey),
    }
    assert.equal(await statusAt(greet(scene.push(keys), address)), 400)
  })
})
