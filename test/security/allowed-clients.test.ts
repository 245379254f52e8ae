import assert from 'node:assert/strict'
import { Authenticator, zmq } from '../../src/index.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { ada, greet, Scene, service, statusAt } from './scene.ts'

const ANY = 'tcp://127.0.0.1:*'

describe('the allowed clients:', () => {
  let scene: Scene
  beforeEach(() => {
    scene = new Scene()
  })
  afterEach(() => scene.close())

  it('deny does not exclude a part of an allowed range', async () => {
    new Authenticator({ context: scene.context, allow: '127.0.0.0/8', deny: '127.0.0.1' })
    assert.equal(await statusAt(greet(scene.push(), await scene.pull({ zapDomain: 'shop' }).bind(ANY))), 200)
  })

  it('a hidden certificate allows no client', async () => {
    const allow = temporaryFolder()
    await ada.toPublic().save(`${allow}/.ada`)
    assert.equal(await statusAt(scene.connect((await scene.serve({ allow })).address, ada)), 400)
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
