import assert from 'node:assert/strict'
import {
  type AuthenticationHandler,
  Authenticator,
  type Certificate,
  curveClient,
  curveServer,
  types,
} from '../../src/index.ts'
import { freePort } from '../helpers/port.ts'
import { until } from '../helpers/until.ts'
import { ada, assertGreeted, greet, guest, Scene, service, statusAt } from './scene.ts'

const allowOnly =
  (...known: Certificate[]): AuthenticationHandler =>
  ({ userId }) => ({ status: known.some(({ publicKey }) => publicKey === userId) ? 200 : 400 })

describe('curveServer()', () => {
  let scene: Scene
  beforeEach(() => {
    scene = new Scene()
  })
  afterEach(() => scene.close())

  const statuses = (address: string): Promise<number[]> =>
    Promise.all([ada, guest].map((each) => statusAt(scene.connect(address, each))))

  describe('with a handler', () => {
    it('applies the handler to that server only', async () => {
      const admins = await scene.serve({ allow: '*', handler: allowOnly(ada) })
      const guests = await scene.serve({ allow: '*', handler: allowOnly(guest) })
      const open = await scene.serve({ allow: '*' })
      assert.deepEqual(await statuses(admins.address), [200, 400])
      assert.deepEqual(await statuses(guests.address), [400, 200])
      assert.deepEqual(await statuses(open.address), [200, 200])
    })

    it('rejects a client that allow excludes, even if the handler would accept it', async () => {
      const { address } = await scene.serve({ allow: [ada], handler: () => ({ status: 200 }) })
      assert.deepEqual(await statuses(address), [200, 400])
    })

    it("accepts a client only if both its own handler and the authenticator's handler accept", async () => {
      const { address, authenticator } = await scene.serve({ allow: '*', handler: allowOnly(ada) })
      authenticator.use(allowOnly(ada, guest))
      assert.deepEqual(await statuses(address), [200, 400])
      authenticator.use(allowOnly(guest))
      assert.deepEqual(await statuses(address), [400, 400])
    })

    it("passes the identity from the authenticator's handler to its own handler, and merges the metadata", async () => {
      const { server, address, authenticator } = await scene.serve({
        allow: '*',
        handler: ({ userId, metadata }) => ({
          status: 200,
          metadata: { Seen: `${userId} ${metadata.Group}` },
        }),
      })
      authenticator.use(() => ({ status: 200, userId: 'ada', metadata: { Group: 'staff' } }))
      scene.connect(address, ada)
      using message = await types.Message.recv(server, { timeout: 30_000 })
      const found = ['User-Id', 'Group', 'Seen'].map((name) => message.metadata(name))
      assert.deepEqual(found, ['ada', 'staff', 'ada staff'])
    })

    it('keeps the handler when the authenticator is replaced', async () => {
      const { server, address, authenticator } = await scene.serve({ allow: '*', handler: allowOnly(ada) })
      authenticator.close()
      new Authenticator({ context: scene.context, curve: '*', domain: server.zapDomain ?? '' })
      assert.deepEqual(await statuses(address), [200, 400])
    })

    it('does not let the handler accept clients of a PLAIN server in the same domain', async () => {
      await scene.serve({ allow: '*', handler: () => ({ status: 200 }) }, { zapDomain: 'shop' })
      const address = await scene.pull({ zapDomain: 'shop', plainServer: true }).bind('tcp://127.0.0.1:*')
      const client = greet(scene.push({ plainUsername: 'ada', plainPassword: 'any' }), address)
      assert.equal(await statusAt(client), 400)
    })

    it("never applies one peer's decision to the next peer of a connecting server", async () => {
      const address = `tcp://127.0.0.1:${await freePort('tcp')}`
      const listen = async (certificate: Certificate) => {
        const peer = scene.pull()
        curveClient(peer, { serverKey: service.publicKey, certificate })
        peer.events
        await peer.bind(address)
        return peer
      }
      const decisions: ((ruling: { status: 200 | 400 }) => void)[] = []
      const server = scene.push()
      const handler: AuthenticationHandler = () => new Promise((resolve) => decisions.push(resolve))
      curveServer(server, { certificate: service, allow: '*', handler })
      const first = await listen(ada)
      greet(server, address)
      await until(() => decisions.length === 1)
      first.close()
      const second = await listen(guest)
      await until(() => decisions.length === 2)
      decisions[0]?.({ status: 200 })
      decisions[1]?.({ status: 400 })
      assert.equal(await statusAt(second), 400)
    })

    it('throws if the handler is not a function', async () => {
      await assert.rejects(scene.serve({ allow: '*', handler: null as never }), {
        code: 'ERR_INVALID_ARG_TYPE',
      })
    })
  })

  describe('with the shared authenticator', () => {
    const code = 'ERR_INVALID_ARG_VALUE'

    it('refuses to replace the handler of several servers, and lets one handler read a variable', async () => {
      const { address, authenticator } = await scene.serve({ allow: '*' })
      authenticator.use(allowOnly(guest))
      await Promise.resolve()
      let allowed = ada
      authenticator.use((request) => allowOnly(allowed)(request))
      await scene.serve({ allow: '*' })

      const message = /handler of all servers.*option handler.*reads a variable/
      assert.throws(() => authenticator.use(allowOnly(ada, guest)), { code, message })
      assert.deepEqual(await statuses(address), [200, 400])
      allowed = guest
      assert.deepEqual(await statuses(address), [400, 200])
      authenticator.use(null)
      assert.deepEqual(await statuses(address), [200, 200])
    })

    it('refuses to replace a handler in the same tick, unless it was removed', async () => {
      const { address, authenticator } = await scene.serve({ allow: '*' })
      const handler = allowOnly(ada)
      authenticator.use(handler).use(handler, { timeout: 100 }).use(null).use(allowOnly(guest))
      assert.throws(() => authenticator.use(handler), { code, message: /was just set.*one handler/ })
      assert.deepEqual(await statuses(address), [400, 200])
    })

    it('refuses a list that would reach no server, and applies it with a domain', async () => {
      const { server, address, authenticator } = await scene.serve({ allow: [ada, guest] })
      authenticator.curve([ada], { domain: 'later' })
      assert.throws(() => authenticator.curve([ada]), { code, message: /no open server.*socket\.zapDomain/ })
      assert.deepEqual(await statuses(address), [200, 200])

      authenticator.curve([ada], { domain: server.zapDomain ?? '' })
      assert.deepEqual(await statuses(address), [200, 400])
    })

    it('accepts a list for all domains once a server without its own list exists', async () => {
      const { authenticator } = await scene.serve({ allow: '*' })
      const other = scene.pull({ curveServer: true, curveSecretKey: service.secretKey })
      authenticator.curve([ada])
      assert.deepEqual(await statuses(await other.bind('tcp://127.0.0.1:*')), [200, 400])
    })
  })

  it('rejects all clients after authenticator.curve(null) for its domain', async () => {
    const { server, address, authenticator } = await scene.serve({ allow: '*' })
    authenticator.curve(null, { domain: server.zapDomain ?? '' })
    assert.deepEqual(await statuses(address), [400, 400])
  })

  it('warns about a changed curveSecretKey only if no bind or connect follows', async () => {
    const { server } = await scene.serve({ allow: '*' })
    server.curveSecretKey = guest.secretKey
    const address = await server.bind('tcp://127.0.0.1:*')
    const keys = {
      curveServerKey: guest.publicKey,
      curvePublicKey: ada.publicKey,
      curveSecretKey: ada.secretKey,
    }
    greet(scene.push(keys), address)
    await assertGreeted(server)
    assert.deepEqual(await scene.messages(), [])
    server.curveSecretKey = service.secretKey
    await scene.warning(/curveSecretKey will not take effect/)
  })

  it('throws a descriptive error for an unawaited promise or a missing file', () => {
    const promise = Promise.resolve(service) as never
    for (const options of [
      { certificate: promise, allow: '*' },
      { certificate: service, allow: promise },
      { certificate: service, allow: [promise] },
    ])
      assert.throws(() => curveServer(scene.pull(), options), /a promise; await it first/)
    const missing = { certificate: 'keys/absent', allow: '*' }
    assert.throws(() => curveServer(scene.pull(), missing), /ENOENT: 'keys\/absent' .* does not exist/)
  })
})
