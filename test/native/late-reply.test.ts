import assert from 'node:assert/strict'
import { Request, Router } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { closeAll, freeAddress, open } from '../sockets/ends.ts'

/** Over `inproc://`, a reply is in the client's queue as soon as it has been sent. */
async function connectServer(client: Request): Promise<Router> {
  const server = open(new Router())
  client.connect(await server.bind(freeAddress('inproc')))
  return server
}

async function echo(server: Router): Promise<void> {
  await server.send(await server.receive())
}

describePatched('polling a relaxed Request', () => {
  afterEach(closeAll)

  for (const [origin, correlate] of [
    ['the same server', true],
    ['another server', false],
  ] as const) {
    it(`does not report a late reply from ${origin}`, async () => {
      const client = open(new Request({ relaxed: true, correlate }))
      const first = await connectServer(client)
      const second = correlate ? first : await connectServer(client)
      await client.send('old')
      await client.send('new')
      await echo(first)
      assert.equal(client.readable, false)
      await echo(second)
      assert.equal(client.readable, true)
      assert.equal(String(client.tryReceive()), 'new')
      assert.equal(client.readable, false)
    })

    it(`lets the next request replace a reported reply from ${origin}`, async () => {
      const client = open(new Request({ relaxed: true, correlate }))
      const first = await connectServer(client)
      const second = correlate ? first : await connectServer(client)
      await client.send(['old', 'more'])
      await echo(first)
      assert.equal(client.readable, true)
      await client.send('new')
      assert.equal(client.readable, false)
      await echo(second)
      assert.equal(String(await client.receive()), 'new')
    })
  }
})
