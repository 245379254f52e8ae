import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { setImmediate as turn } from 'node:timers/promises'
import { Pull, Push } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { closeAll, eventsOf, open } from '../sockets/ends.ts'

describePatched('a WebSocket client behind a reverse proxy', () => {
  let proxy: Server
  const connections: Socket[] = []
  afterEach(() => {
    closeAll()
    for (const each of connections.splice(0)) each.destroy()
    proxy.close()
  })

  function keep(connection: Socket): Socket {
    connections.push(connection)
    return connection.on('error', () => {})
  }

  /** Returns the address of a proxy that answers its first client with `parts`, and forwards later ones. */
  async function startProxy(server: Pull | Push, parts: string[]): Promise<string> {
    const port = Number(/:(\d+)/.exec(await server.bind('ws://127.0.0.1:*/feed'))?.[1])
    const respond = async (client: Socket): Promise<void> => {
      for (const part of parts) await new Promise((resolve) => client.write(part, resolve)).then(() => turn())
    }
    proxy = createServer({ noDelay: true }, (client) => {
      keep(client)
      if (connections.length > 1) client.pipe(keep(connect(port, '127.0.0.1'))).pipe(client)
      else client.once('data', () => void respond(client))
    })
    await once(proxy.listen(0, '127.0.0.1'), 'listening')
    return `ws://127.0.0.1:${(proxy.address() as AddressInfo).port}/feed`
  }

  const RESPONSES = {
    '502': ['HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\n\r\n'],
    '503 of HTTP/1.0': ['HTTP/1.0 503 Service Unavailable\r\n\r\n'],
    '504 in single bytes': [...'HTTP/1.1 504 Gateway Timeout\r\n\r\n'],
  }
  for (const [title, parts] of Object.entries(RESPONSES))
    it(`keeps its queue, and tries again after a ${title}`, async () => {
      const server = open(new Pull())
      const client = open(new Push({ reconnectInterval: 10 }))
      client.connect(await startProxy(server, parts))
      await client.send('queued')
      assert.equal(String(await server.receive()), 'queued')
    })

  it('fails with EPROTO after a 404', async () => {
    const client = open(new Pull())
    eventsOf(client).on('handshake:error:protocol', () => {})
    client.connect(await startProxy(open(new Push()), ['HTTP/1.1 404 Not Found\r\n\r\n']))
    await assert.rejects(client.receive(), { code: 'EPROTO' })
  })
})
