import assert from 'node:assert/strict'
import { Reply, Request } from '../../src/index.ts'
import { closeAll, join, open } from './ends.ts'

describe('a Reply that has received invalid JSON', () => {
  let server: Reply
  let bad: Request
  let good: Request

  beforeEach(async () => {
    server = open(new Reply())
    bad = open(new Request())
    good = open(new Request())
    good.connect(await join(server, bad, 'inproc'))
    await bad.send('hello')
    await assert.rejects(server.receiveJson(), { code: 'ERR_CZMQ_JSON' })
    await good.sendJson(7)
  })
  afterEach(closeAll)

  const receives: Record<string, () => unknown> = {
    receiveJson: () => server.receiveJson(),
    tryReceive: () => server.tryReceive(),
    'an iteration': async () => (await server[Symbol.asyncIterator]().next()).value,
    consume: () => new Promise((resolve) => void server.consume(resolve)),
  }
  for (const [name, receive] of Object.entries(receives))
    it(`sends an empty reply at ${name}, and serves the next client`, async () => {
      assert.equal(String(await receive()), '7')
      assert.deepEqual(await bad.receive(), [Buffer.alloc(0)])
      await server.sendJson(14)
      assert.equal(await good.receiveJson(), 14)
    })

  it("sends only the program's own reply, if it has one", async () => {
    await server.send('invalid')
    assert.equal(await server.receiveJson(), 7)
    await server.sendJson(14)
    assert.equal(String(await bad.receive()), 'invalid')
    assert.equal(await good.receiveJson(), 14)
  })
})
