// An ended pipe lasts until its socket has read it to the end, which a program that only waits for `end` never does.

import assert from 'node:assert/strict'
import {
  Certificate,
  Context,
  curveClient,
  curveServer,
  Dealer,
  Pair,
  Request,
  Router,
} from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'
import { until } from '../helpers/until.ts'
import { closeAll, codeOf, eventsOf, join, open, upTo } from './ends.ts'

const NARROW = { receiveHighWaterMark: 1, receiveBufferSize: 8192, linger: 0 }
const BACKLOG = upTo(20).map(() => Buffer.alloc(100_000))
const LIMIT = { timeout: 50_000 }

/** Returns a server that has an unread request, and replies that its client does not read. */
async function serveStuckClient(): Promise<{ server: Router; client: Dealer; address: string }> {
  const server = open(new Router({ sendBufferSize: 65_536 }))
  const client = open(new Dealer(NARROW))
  const address = await join(server, client)
  await client.send('first')
  const [id = ''] = await server.receive()
  await client.send('unread')
  await until(() => server.readable)
  await server.sendMany(BACKLOG.map((reply) => [id, reply]))
  return { server, client, address }
}

describePatched('end, for a connection that is over,', () => {
  afterEach(closeAll)

  for (const [Client, Server] of [
    [Dealer, Router] as const,
    [Request, Router] as const,
    [Pair, Pair] as const,
  ])
    it(`rejects with EACCES if a ${Client.name} was rejected`, async () => {
      using context = new Context()
      const [certificate, address] = [Certificate.generate(), `tcp://127.0.0.1:${await freePort('tcp')}`]
      const server = open(new Server({ context }))
      const client = open(new Client())
      curveServer(server, { certificate, allow: [] })
      curveClient(client, { serverKey: certificate.publicKey })
      eventsOf(client).on('handshake:error:auth', () => undefined)
      client.connect(address)
      await client.send('report')
      await server.bind(address)
      assert.equal(await codeOf(client.end(LIMIT)), 'EACCES')
    })

  it("resolves if a Router's client has left an unread request", async () => {
    const { server, client } = await serveStuckClient()
    client.close()
    await until(() => server.peers.length === 0)
    await server.end(LIMIT)
  })

  it('resolves if that client leaves during the wait', async () => {
    const { server, client } = await serveStuckClient()
    const ending = server.end(LIMIT)
    client.close()
    await ending
  })

  it('resolves after an unbind has discarded the replies', async () => {
    const { server, client, address } = await serveStuckClient()
    await server.unbind(address)
    client.consume(() => undefined).catch(() => undefined)
    await server.end(LIMIT)
  })

  it("rejects with ECONNRESET if a bound Dealer's peer has left an unread reply", async () => {
    const server = open(new Dealer({ sendBufferSize: 65_536 }))
    const client = open(new Dealer(NARROW))
    await join(server, client)
    await client.send('unread')
    await until(() => server.readable)
    await server.sendMany(BACKLOG)
    client.close()
    assert.equal(await codeOf(server.end(LIMIT)), 'ECONNRESET')
  })
})
