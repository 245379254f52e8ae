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
const CONFLICT = /^Open CURVE servers with the zapDomain "shop" have different allowed clients[^\n]*$/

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

  const warnings = async (): Promise<string> => (await scene.messages()).join('\n')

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

  it('keeps its settings if the domain is named after the call', async () => {
    const server = scene.pull()
    const authenticator = curveServer(server, { certificate: service, allow: [ada] })
    server.zapDomain = 'shop'
    const address = await server.bind('tcp://127.0.0.1:*')
    assert.deepEqual([server.zapDomain, await statuses(address)], ['shop', [200, 400]])
    authenticator.curve([guest], { domain: 'shop' })
    assert.deepEqual(await statuses(address), [400, 200])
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

  /** Asserts that the guest is accepted, and that the only warning says so. */
  async function assertReportedOpen(address: string, cause: RegExp): Promise<void> {
    assert.deepEqual(await statuses(address), [200, 200])
    const [message = '', ...others] = await scene.messages()
    assert.ok(message.startsWith(`The endpoint ${address} accepts any client`), message)
    assert.match(message, cause)
    assert.deepEqual(others, [])
  }

  for (const domain of ['shop', '*'])
    it(`warns if a domain that is named after the call has a narrower list, set for '${domain}'`, async () => {
      new Authenticator({ context: scene.context, curve: [ada], domain })
      const [narrow, wide] = [scene.pull(), scene.pull()]
      curveServer(narrow, { certificate: service, allow: [ada] })
      curveServer(wide, { certificate: service, allow: '*' })
      for (const each of [narrow, wide]) each.zapDomain = 'shop'
      await narrow.bind('tcp://127.0.0.1:*')
      await assertReportedOpen(await wide.bind('tcp://127.0.0.1:*'), /keeps its own settings/)
    })

  for (const order of ['any own options', 'own options any', 'any options own'])
    it(`warns if '*' opens another server of its domain, in the order: ${order}`, async () => {
      const authenticator = new Authenticator({ context: scene.context })
      let address = ''
      for (const step of order.split(' '))
        if (step === 'any') authenticator.curve('*')
        else if (step === 'own') await scene.serve({ allow: [ada] }, shop)
        else address = await serveByOptions()
      await assertReportedOpen(address, /takes precedence/)
    })

  for (const ending of ['close', 'rename', 'context'])
    it(`warns only if another server stays open without its handler: ${ending}`, async () => {
      const { server, authenticator } = await scene.serve({ allow: [ada], handler: allowOnly(ada) }, shop)
      const address = await serveByOptions()
      authenticator.curve('*', { domain: 'shop' })
      assert.deepEqual([await statuses(address), await warnings()], [[200, 400], ''])
      if (ending === 'rename') zsocket.setZapDomain(server.handle, 'other')
      else (ending === 'close' ? server : scene.context).close()
      if (ending === 'context') assert.equal(await warnings(), '')
      else await assertReportedOpen(address, /was closed or has another domain/)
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
        it(`keeps both settings, and warns once, if ${difference} of the ${order[0] === wide ? 'second' : 'first'} is narrower`, async () => {
          const addresses: string[] = []
          for (const each of [...order, wide]) addresses.push((await scene.serve(each, shop)).address)
          const expected = [...order, wide].map((each) => [200, each === wide ? 200 : 400])
          assert.deepEqual(await Promise.all(addresses.map(statuses)), expected)
          assert.match(await warnings(), CONFLICT)
        })

    it('does not restore a key that was removed from the first', async () => {
      const { address, authenticator } = await scene.serve({ allow: [ada, guest] }, shop)
      authenticator.curve([ada], { domain: 'shop' })
      await scene.serve({ allow: [ada, guest] }, shop)
      assert.deepEqual(await statuses(address), [200, 400])
      assert.match(await warnings(), CONFLICT)
    })

    it('applies a later setting for the domain to both', async () => {
      const first = await scene.serve({ allow: [ada, guest] }, shop)
      const second = await scene.serve({ allow: [ada] }, shop)
      second.authenticator.curve([guest], { domain: 'shop' })
      for (const { address } of [first, second]) assert.deepEqual(await statuses(address), [400, 200])
    })

    it('does not warn of an equivalent list in a different form', async () => {
      const handler = allowOnly(ada)
      const { server } = await scene.serve({ allow: [ada, guest], handler }, shop)
      const allow = new Set([guest.publicKey, ada.publicKey]).values()
      const { address } = await scene.serve({ allow, handler }, shop)
      server.close()
      assert.deepEqual([await statuses(address), await warnings()], [[200, 400], ''])
    })

    it('does not warn of different settings once the other is closed', async () => {
      const { server } = await scene.serve({ allow: [ada], handler: allowOnly(ada) }, shop)
      server.close()
      const { address } = await scene.serve({ allow: [guest] }, shop)
      assert.deepEqual([await statuses(address), await warnings()], [[400, 200], ''])
    })
  })

  describe('beside a server that is set up through socket options', () => {
    const orders = ['setting options own', 'setting own options', 'own options setting']
    for (const order of orders)
      it(`keeps both settings, and warns once, in the order: ${order}`, async () => {
        const authenticator = new Authenticator({ context: scene.context })
        let [own, other] = ['', '']
        for (const step of order.split(' '))
          if (step === 'setting') authenticator.curve([ada])
          else if (step === 'options') other = await serveByOptions()
          else own = (await scene.serve({ allow: [guest] }, shop)).address
        const conflicts = (await scene.messages()).filter((each) => CONFLICT.test(each))
        assert.deepEqual(
          [await statuses(own), await statuses(other), conflicts.length],
          [[400, 200], [200, 400], 1],
        )
      })

    it('lends its settings to that server only while it is open', async () => {
      const { server } = await scene.serve({ allow: '*', handler: allowOnly(ada) }, shop)
      const address = await serveByOptions()
      assert.deepEqual([await statuses(address), await warnings()], [[200, 400], ''])
      server.close()
      assert.deepEqual(await statuses(address), [400, 400])
    })

    it('warns if that server was open first, and had no allowed clients', async () => {
      await serveByOptions()
      await scene.serve({ allow: '*' }, shop)
      await scene.warning(/also applies to another open socket with the zapDomain "shop"/)
    })

    for (const domain of ['*', 'shop'])
      it(`leaves the earlier setting for '${domain}' to a later server`, async () => {
        new Authenticator({ context: scene.context, curve: [ada], domain })
        const { server } = await scene.serve({ allow: '*', handler: allowOnly(guest) }, shop)
        server.close()
        assert.deepEqual([await statuses(await serveByOptions()), await warnings()], [[200, 400], ''])
      })
  })
})
