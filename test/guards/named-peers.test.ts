import assert from 'node:assert/strict'
import { Context, Dealer, Router, zctx, zmq, zsock, zsocket, zstr } from '../../src/index.ts'
import { until } from '../helpers/until.ts'

const wait = { timeout: 30_000 }
const taken = { code: 'EADDRINUSE' }

for (const address of ['tcp://127.0.0.1:*', 'inproc://router']) {
  describe(`a Router whose peer has set its own routing id, over ${address.split(':')[0]}`, () => {
    let context: Context
    let router: Router
    let ada: Dealer

    beforeEach(async () => {
      context = new Context()
      router = new Router({ context, linger: 0 })
      ada = new Dealer({ context, linger: 0, routingId: 'ada' })
      ada.connect(await router.bind(address))
      await ada.send('hello')
      await router.receive(wait)
    })
    afterEach(() => context.close())

    it('refuses connect() with a routingId that the peer already uses', async () => {
      using other = new Dealer({ context, linger: 0 })
      const there = await other.bind('tcp://127.0.0.1:*')
      assert.throws(() => router.connect(there, { routingId: 'ada' }), taken)
      router.connect(there, { routingId: 'bob' })
      await router.send(['bob', 'hello'])
      assert.equal(String(await other.receive(wait)), 'hello')
    })

    it('sends nothing to the peer when connect() refuses a duplicate routingId', async () => {
      for (let attempt = 0; attempt < 3; attempt++)
        assert.throws(() => router.connect('tcp://127.0.0.1:9', { routingId: 'ada' }), taken)
      await router.send(['ada', 'first'])
      assert.equal(String(await ada.receive(wait)), 'first')
    })

    for (const mandatory of [true, false]) {
      it(`keeps mandatory = ${mandatory} after connect() has checked a routingId`, async () => {
        router.mandatory = mandatory
        assert.throws(() => router.connect('tcp://127.0.0.1:9', { routingId: 'ada' }), taken)
        router.connect('tcp://127.0.0.1:9', { routingId: 'bob' })
        const sent = router.send(['nobody', 'x'])
        if (mandatory) await assert.rejects(sent, { code: 'EHOSTUNREACH' })
        else await sent
      })
    }
  })
}

it('a Router treats a routing id as taken even if its peer has sent nothing', async () => {
  using context = new Context()
  using router = new Router({ context, linger: 0, mandatory: true })
  using ada = new Dealer({ context, linger: 0, routingId: 'ada' })
  ada.connect(await router.bind('tcp://127.0.0.1:*'))
  await until(() => {
    try {
      return router.trySend(['ada', 'hello'])
    } catch {
      return false
    }
  })
  assert.throws(() => router.connect('tcp://127.0.0.1:9', { routingId: 'ada' }), taken)
})

describe('setConnectRid', () => {
  it('throws for a routing id in use; connect throws if a peer takes the id afterwards', () => {
    const context = zctx.new()
    const apis = [
      { api: zsocket, router: zsocket.new(context, zmq.ROUTER) },
      { api: zsock, router: zsock.new(zmq.ROUTER) },
    ]
    try {
      for (const { api, router } of apis) {
        const { bind, connect, setConnectRid } = api as typeof zsocket
        const port = bind(router as never, 'tcp://127.0.0.1:*')
        setConnectRid(router as never, 'ada')
        const dealer = zsocket.new(context, zmq.DEALER)
        zsocket.setIdentity(dealer, 'ada')
        zsocket.connect(dealer, `tcp://127.0.0.1:${port}`)
        zstr.send(dealer, 'hello')
        assert.equal(zstr.recv(router), 'ada')
        assert.equal(zstr.recv(router), 'hello')
        assert.throws(() => connect(router as never, 'tcp://127.0.0.1:9'), taken)
        assert.throws(() => setConnectRid(router as never, 'ada'), taken)
        setConnectRid(router as never, 'bob')
        connect(router as never, 'tcp://127.0.0.1:9')
        connect(router as never, 'tcp://127.0.0.1:9')
      }
    } finally {
      for (const { router } of apis) router.destroy()
      zctx.destroy(context)
    }
  })
})
