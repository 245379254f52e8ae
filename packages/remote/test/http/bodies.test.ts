import assert from 'node:assert/strict'
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { gzipSync } from 'node:zlib'
import { until } from '../../../../test/helpers/until.ts'
import type { HttpGateway } from '../../src/http.ts'
import { withStoppedClock } from '../helpers/clock.ts'
import { connectTo, readResponse, useGateway } from './gateway.ts'

const BINARY_HEADERS = { 'content-type': 'application/octet-stream' }

/** Sends the head of a request, but not its body. */
function sendHeadOnly(gateway: HttpGateway, length: number = 10): Socket {
  const socket = connectTo(gateway)
  socket.write(`POST /call/com.foo.x/size HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${length}\r\n\r\n`)
  return socket
}

describe('request bodies in the HTTP gateway', () => {
  const { start } = useGateway({ size: (bytes: Uint8Array) => bytes.length, one: () => 1 })

  it('get a 413 response if they exceed maxBody, and the client can read that response', async () => {
    const gateway = await start({ maxBody: 1000 })
    const url = `${gateway.url}call/com.foo.x/size`
    for (let round = 0; round < 10; round++) {
      const response = await fetch(url, {
        method: 'POST',
        body: Buffer.alloc(10_000_000),
        headers: BINARY_HEADERS,
      })
      assert.equal(response.status, 413)
      assert.match(((await response.json()) as { error: string }).error, /more than 1000 bytes.* maxBody/)
    }
    // This client sends no Content-Length, and reads only after it has sent everything
    const socket = connectTo(gateway)
    socket.write(
      'POST /call/com.foo.x/size HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n',
    )
    for (let sent = 0; sent < 200; sent++)
      if (!socket.write(`10000\r\n${'x'.repeat(0x10000)}\r\n`)) await once(socket, 'drain')
    socket.end('0\r\n\r\n')
    assert.equal((await readResponse(socket)).status, 413)
  })

  it('are rejected if they are too large after decompression', async () => {
    const gateway = await start({ maxBody: 100_000 })
    // Compress first. If that blocked the process between two requests, the idle connection could expire
    const bodies = [100_000, 100_001, 50_000_000].map((length) => gzipSync(Buffer.alloc(length)))
    const headers = { ...BINARY_HEADERS, 'content-encoding': 'gzip' }
    const url = `${gateway.url}call/com.foo.x/size`
    const statuses: number[] = []
    for (const body of bodies) statuses.push((await fetch(url, { method: 'POST', body, headers })).status)
    assert.deepEqual(statuses, [200, 413, 413])
  })

  it('that are incomplete time out with 408, and do not block other requests', async () => {
    const gateway = await start({ maxConcurrent: 2, timeout: 1000 })
    const held = Array.from({ length: 10 }, () => sendHeadOnly(gateway))
    await Promise.all(held.map((each) => once(each, 'connect')))
    const response = await withStoppedClock(() => fetch(`${gateway.url}call/com.foo.x/one`))
    assert.equal(await response.json(), 1)
    for (const { status, head } of await Promise.all(held.map(readResponse))) {
      assert.equal(status, 408)
      assert.match(head, /connection: close/i)
    }
  })

  it('time out with 408 even if single bytes keep arriving', async () => {
    const socket = sendHeadOnly(await start({ timeout: 500 }), 1_000_000)
    const timer = setInterval(() => socket.write('x'), 50)
    const [data] = (await once(socket, 'data')) as [Buffer]
    clearInterval(timer)
    socket.destroy()
    assert.match(String(data), /^HTTP\/1.1 408 /)
  })

  it('share a memory budget of maxBody times maxConcurrent', async () => {
    const gateway = await start({ maxBody: 10_000, maxConcurrent: 2 })
    const held = Array.from({ length: 3 }, () => sendHeadOnly(gateway, 10_000))
    let refused = ''
    for (const each of held) {
      each.write('x'.repeat(9000))
      each.on('data', (data) => {
        refused += String(data)
      })
    }
    await until(() => refused !== '')
    assert.match(refused, /^HTTP\/1.1 503 .*too much data from other clients/s)
    for (const each of held) each.destroy()
  })
})
