import assert from 'node:assert/strict'
import { Certificate, Context, curveClient, curveServer, types, Proxy as ZmqProxy } from '../../src/index.ts'
import { Dealer, Router } from '../../src/sockets/classes/index.ts'
import { closeAll, join, nextIteration, open, upTo } from './ends.ts'

describe('the option metadataFrames', () => {
  afterEach(closeAll)

  it("appends the sender's User-Id and Peer-Address to each message", async () => {
    using context = new Context({ blocky: false })
    const certificate = Certificate.generate()
    const router = open(new Router({ context, metadataFrames: ['User-Id', 'Peer-Address', 'Missing'] }))
    curveServer(router, { certificate, allow: '*' })
    const address = await router.bind('tcp://127.0.0.1:*')
    const clients = new Map<Dealer, string>()
    for (const own of [Certificate.generate(), Certificate.generate()]) {
      const dealer = open(new Dealer())
      curveClient(dealer, { serverKey: certificate.publicKey, certificate: own })
      dealer.connect(address)
      await dealer.send(own.publicKey)
      await router.receive()
      clients.set(dealer, own.publicKey)
    }
    // Both are connected, so their messages are mixed in each read
    for (const _ of upTo(200)) for (const [dealer, key] of clients) await dealer.send(key)
    for (const _ of upTo(400)) {
      const [, key, ...metadata] = (await router.receive()).map(String)
      assert.deepEqual(metadata, [key, '127.0.0.1', ''])
    }
  })

  for (const [size, parts] of [
    [0, 1],
    [1, 600],
    [4090, 1],
    [70_000, 2],
  ] as const)
    it(`appends frames to every queued message: ${parts} × ${size} B`, async () => {
      const names = ['Socket-Type', 'Missing', 'Socket-Type', 'Peer-Address']
      const [router, dealer] = [open(new Router({ metadataFrames: names })), open(new Dealer())]
      await join(router, dealer)
      const count = size * parts > 0 ? 40 : 900
      for (const _ of upTo(count)) await dealer.send(upTo(parts).map(() => Buffer.alloc(size, 'x')))
      while (!router.readable) await nextIteration()
      const seen: string[] = []
      await router.consume((messages) => {
        for (const each of messages) seen.push(`${each.length} ${each[parts]?.length} ${each.slice(-4)}`)
        if (seen.length === count) router.close()
      })
      assert.deepEqual(new Set(seen), new Set([`${parts + 5} ${size} DEALER,,DEALER,127.0.0.1`]))
    })

  it('appends empty frames over inproc, which has no metadata', async () => {
    const [router, dealer] = [open(new Router({ metadataFrames: ['User-Id'] })), open(new Dealer())]
    await join(router, dealer, 'inproc')
    await dealer.send('text')
    assert.deepEqual((await router.receive()).slice(1).map(String), ['text', ''])
  })

  it('preserves binary values, and does not affect receiveJson()', async () => {
    const routingId = Buffer.from([0x41, 0xff, 0x42])
    const [router, dealer] = [
      open(new Router({ metadataFrames: ['Identity'] })),
      open(new Dealer({ routingId })),
    ]
    await join(router, dealer)
    for (const each of ['first', { second: true }]) await dealer.sendJson(each)
    assert.deepEqual((await router.receive()).at(-1), routingId)
    assert.deepEqual(await router.receiveJson(), { second: true })
  })

  it('is refused by Proxy.run() and Message.recv()', async () => {
    const router = open(new Router({ metadataFrames: ['User-Id'] }))
    const refusal = { code: 'ERR_INVALID_ARG_VALUE', message: /metadataFrames/ }
    const dealer = open(new Dealer())
    await join(router, dealer)
    await assert.rejects(async () => new ZmqProxy(router, dealer).run(), refusal)
    await assert.rejects(types.Message.recv(router), refusal)
  })

  it('validates and copies the list of names', async () => {
    const names = ['User-Id']
    const router = open(new Router({ metadataFrames: names }))
    names.push('Other')
    const set = (metadataFrames: unknown) => () => Object.assign(router, { metadataFrames })
    assert.throws(set('User-Id'), { code: 'ERR_INVALID_ARG_TYPE' })
    assert.throws(set([1]), { code: 'ERR_INVALID_ARG_TYPE' })
    assert.throws(set(['a\0b']), { code: 'ERR_INVALID_ARG_VALUE' })
    assert.throws(set(upTo(9).map(String)), { code: 'ERR_INVALID_ARG_VALUE', message: /at most 8/ })
    await router.bind('tcp://127.0.0.1:*')
    assert.throws(set([]), { code: 'EBUSY' })
    assert.deepEqual(router.metadataFrames, ['User-Id'])
  })
})
