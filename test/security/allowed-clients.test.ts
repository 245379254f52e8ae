import assert from 'node:assert/strict'
import { Authenticator, zauth, zmq } from '../../src/index.ts'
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

  it('deny does not exclude a part of an allowed range', async () => {
    new Authenticator({ context: scene.context, allow: '127.0.0.0/8', deny: '127.0.0.1' })
    assert.equal(await statusAt(greet(scene.push(), await scene.pull({ zapDomain: 'shop' }).bind(ANY))), 200)
  })

  for (const [allow, deny, count] of [
    ['10.0.0.0/8', '10.1.2.3', 1],
    ['10.9.9.9/8', '10.128.0.0/9', 1],
    ['0.0.0.0/0', '::ffff:10.1.2.3', 1],
    ['2001:db8::/32', '2001:DB8:0::1', 1],
    ['10.0.0.0/9', '10.128.0.0', 0],
    ['10.0.0.0/16', '10.0.0.0/8', 0],
    ['::/0', '10.1.2.3', 0],
  ] as const)
    it(`denying ${deny} and allowing ${allow} causes ${count ? 'one' : 'no'} warning, in either order`, async () => {
      new Authenticator({ context: scene.context, allow, deny: [deny, deny] }).close()
      using blocking = zauth.new(scene.context.handle)
      zauth.deny(blocking, deny)
      zauth.allow(blocking, allow)
      // A blocking program never reaches the next tick
      assert.equal(scene.warnings.length, 2 * count)
      for (const each of await scene.messages())
        assert.ok(each.includes(`${deny} is accepted, because ${allow}`), each)
    })

  it('a range that is allowed later is compared with every denied address', async () => {
    const deny = ['11.0.0.1', '10.1.2.3', '12.0.0.1']
    new Authenticator({ context: scene.context, deny }).allow('10.0.0.0/8')
    assert.match(String(await scene.messages()), /10\.1\.2\.3 is accepted/)
  })

  it('allow takes back the denial of the same address without a warning, but deny cannot undo allow', () => {
    const authenticator = new Authenticator({ context: scene.context, deny: '10.1.2.3' })
    authenticator.allow('10.1.2.3')
    assert.equal(scene.warnings.length, 0)
    authenticator.deny('10.1.2.3')
    assert.equal(scene.warnings.length, 1)
  })

  it('a denial that allow has taken back does not conflict with a later range', async () => {
    const authenticator = new Authenticator({ context: scene.context, deny: '10.1.2.3' })
    authenticator.allow('10.1.2.3')
    authenticator.allow('10.0.0.0/8')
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
