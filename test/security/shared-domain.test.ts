import assert from 'node:assert/strict'
import {
  type AuthenticationHandler,
  Authenticator,
  type Certificate,
  curveServer,
  zauth,
  zmq,
  zsocket,
} from '../../src/index.ts'
import { until } from '../helpers/until.ts'
import { ada, guest, Scene, service, statusAt } from './scene.ts'

const shop = { zapDomain: 'shop' }

const allowOnly =
  ({ publicKey }: Certificate): AuthenticationHandler =>
  ({ userId }) => ({ status: userId === publicKey ? 200 : 400 })

describe('curveServer() with a named zapDomain', () => {
  let scene: Scene
  beforeEach(() => {
    scene = new Scene()
  })
  afterEach(() => scene.close())

  /** Connects as Ada and as the guest, and resolves to the two ZAP statuses. */
  const statuses = (address: string): Promise<number[]> =>
    Promise.all([ada, guest].map((each) => statusAt(scene.connect(address, each))))

  /** Binds a CURVE server that is set up through socket options. */
  const serveByOptions = (): Promise<string> =>
    scene.pull({ ...shop, curveServer: true, curveSecretKey: service.secretKey }).bind('tcp://127.0.0.1:*')

  for (const name of ['shop', 'x'.repeat(255)])
    it(`shows a name of ${name.length} bytes in the option, to handlers and in decisions`, async () => {
      const seen: string[] = []
      const handler: AuthenticationHandler = ({ domain }) => ({ status: seen.push(domain) ? 200 : 400 })
      const { server, address, authenticator } = await scene.serve(
        { allow: '*', handler },
        { zapDomain: name },
      )
      const decisions = authenticator[Symbol.asyncIterator]()
      scene.connect(address, ada)
      const { value } = await decisions.next()
      assert.deepEqual([server.zapDomain, value?.domain, ...seen], [name, name, name])
      assert.equal(zsocket.zapDomain(server.handle), name)
      assert.equal(String(zmq.getsockopt(server.handle, zmq.ZAP_DOMAIN)), `${name}\0`)
    })

  it('refuses to change the domain after the call, but not to set the same name', async () => {
    const { server, address } = await scene.serve({ allow: [ada] }, shop)
    const refusal = { code: 'EBUSY', message: /Set it before that call/ }
    assert.throws(() => Object.assign(server, { zapDomain: 'other' }), refusal)
    assert.throws(() => zsocket.setZapDomain(server.handle, 'other'), refusal)
    zsocket.setZapDomain(server.handle, 'shop')
    assert.deepEqual([server.zapDomain, await statuses(address)], ['shop', [200, 400]])
  })

  it("ignores the next authenticator's handler and setting for all domains, until its domain is configured", async () => {
    const { address, authenticator } = await scene.serve({ allow: [ada] }, shop)
    authenticator.close()
    const next = new Authenticator({ context: scene.context, curve: '*' }).use(() => ({ status: 200 }))
    const stranger = scene.connect(address, guest)
    await until(() => next.counters.later > 0)
    await scene.warning(/has no keys for it/)
    next.curve([ada], { domain: 'shop' })
    assert.equal(await statusAt(stranger), 400)
  })

  it("ignores a later zauth's setting for all domains, but follows the one for its domain", async () => {
    const { address, authenticator } = await scene.serve({ allow: [ada] }, shop)
    authenticator.close()
    const next = zauth.new(scene.context.handle)
    zauth.configureCurve(next, '*', '*')
    const stranger = scene.connect(address, guest)
    await scene.warning(/has no keys for it/)
    zauth.configureCurve(next, 'shop', [ada.publicKey])
    assert.deepEqual([await statusAt(stranger), await statuses(address)], [400, [200, 400]])
  })

  it('rejects all clients after authenticator.curve(null), even with a setting for all domains', async () => {
    new Authenticator({ context: scene.context, curve: '*' })
    const { address, authenticator } = await scene.serve({ allow: [ada] }, shop)
    authenticator.curve(null, { domain: 'shop' })
    assert.deepEqual(await statuses(address), [400, 400])
  })

  describe('beside another socket of curveServer', () => {
    const wide = { allow: '*' }
    for (const [difference, narrow] of Object.entries({
      allow: { allow: [ada] },
      handler: { allow: '*', handler: allowOnly(ada) },
    }))
      for (const order of [
        [narrow, wide],
        [wide, narrow],
      ])
        it(`keeps both settings if ${difference} of the ${order[0] === wide ? 'second' : 'first'} is narrower`, async () => {
          const addresses: string[] = []
          for (const each of [...order, wide]) addresses.push((await scene.serve(each, shop)).address)
          const expected = [...order, wide].map((each) => [200, each === wide ? 200 : 400])
          assert.deepEqual(await Promise.all(addresses.map(statuses)), expected)
          assert.deepEqual(await scene.messages(), [])
        })

    it('does not restore a key that was removed from the first', async () => {
      const { address, authenticator } = await scene.serve({ allow: [ada, guest] }, shop)
      authenticator.curve([ada], { domain: 'shop' })
      await scene.serve({ allow: [ada, guest] }, shop)
      assert.deepEqual(await statuses(address), [200, 400])
    })

    it('applies a later setting for the domain to both', async () => {
      const first = await scene.serve({ allow: [ada, guest] }, shop)
      const second = await scene.serve({ allow: [ada] }, shop)
      second.authenticator.curve([guest], { domain: 'shop' })
      for (const { address } of [first, second]) assert.deepEqual(await statuses(address), [400, 200])
    })
  })

  describe('beside a server that is set up through socket options', () => {
    const refusal = {
      code: 'EINVAL',
      message: /share the zapDomain "shop".*Call curveServer for each socket/,
    }

    it('refuses to bind or connect that server, until curveServer sets it up', async () => {
      const { address } = await scene.serve({ allow: [ada] }, shop)
      const other = scene.pull({ ...shop, curveServer: true, curveSecretKey: service.secretKey })
      await assert.rejects(other.bind('tcp://127.0.0.1:*'), refusal)
      assert.throws(() => other.connect(address), refusal)
      assert.equal(other.lastEndpoint, null)

      other.curveServer = false
      curveServer(other, { certificate: service, allow: [guest] })
      assert.deepEqual(await statuses(await other.bind('tcp://127.0.0.1:*')), [400, 200])
    })

    it('is refused if that server is open, and starts no authenticator', async () => {
      const address = await serveByOptions()
      await assert.rejects(scene.serve({ allow: [ada] }, shop), refusal)
      assert.deepEqual(await statuses(address), [200, 200])
    })

    for (const domain of ['*', 'shop'])
      it(`leaves the earlier setting for '${domain}' to a later server`, async () => {
        new Authenticator({ context: scene.context, curve: [ada], domain })
        const { server } = await scene.serve({ allow: '*', handler: allowOnly(guest) }, shop)
        server.close()
        assert.deepEqual(await statuses(await serveByOptions()), [200, 400])
      })
  })
})
