import assert from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { request } from 'node:http'
import type { Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { promisify } from 'node:util'
import * as fc from 'fast-check'
import { Dealer, Pull, types } from '../../src/index.ts'
import { describeWith } from '../helpers/describe-with.ts'
import { describePatched, isPatched } from '../helpers/patched.ts'

/** First bytes of frames: the opcodes of RFC 6455, with `FINAL` for control frames. */
const [CONTINUATION, BINARY, FINAL, CLOSE, PING, PONG] = [0, 2, 0x80, 0x88, 0x89, 0x8a]
const MASK = [1, 2, 3, 4]
const STATUS = Buffer.of(3, 232)
const PYTHON = '/usr/bin/python3'

function clientFrame(first: number, data: Uint8Array | string = ''): Buffer {
  const masked = Buffer.from(data).map((byte, index) => byte ^ (MASK[index % 4] ?? 0))
  const size = masked.length < 126 ? [0x80 | masked.length] : [0xfe, 0, masked.length]
  return Buffer.of(first, ...size, ...MASK, ...masked)
}

const serverFrame = (first: number, data: Uint8Array): Buffer => Buffer.of(first, data.length, ...data)
const ROUTING_ID = clientFrame(FINAL | BINARY, '\0')

/** Sends frames, and resolves to everything that the server sends until it closes the connection. */
async function exchange(endpoint: string, frames: Buffer[], protocol = 'ZWS2.0'): Promise<Buffer> {
  const headers = {
    Connection: 'Upgrade',
    Upgrade: 'websocket',
    'Sec-WebSocket-Version': '13',
    'Sec-WebSocket-Protocol': protocol,
    'Sec-WebSocket-Key': Buffer.alloc(16).toString('base64'),
  }
  const upgrade = request(endpoint.replace('ws:', 'http:'), { headers, agent: false }).end()
  const [, peer, head] = (await once(upgrade, 'upgrade')) as [unknown, Socket, Buffer]
  peer.write(Buffer.concat(frames))
  return Buffer.concat([head, await buffer(peer)])
}

describePatched('a ws:// socket of the patched library', () => {
  it('reassembles fragments, and answers a PING between fragments with the same payload', async () => {
    using server = new Pull()
    const endpoint = await server.bind('ws://127.0.0.1:*')
    const fragments = fc.array(fc.stringMatching(/^[a-z]{0,3}$/), { minLength: 1, maxLength: 4 })
    const ping = fc.uint8Array({ maxLength: 125, size: 'max' })
    const property = fc.asyncProperty(fc.nat(2), fragments, ping, async (empty, parts, data) => {
      const [first, ...rest] = [...Array<string>(empty).fill(''), '\0', ...parts]
      const received = await exchange(endpoint, [
        ROUTING_ID,
        clientFrame(BINARY, first),
        clientFrame(PING, data),
        ...rest.map((part, index) => clientFrame(index === rest.length - 1 ? FINAL : CONTINUATION, part)),
        clientFrame(CLOSE, STATUS),
      ])
      assert.ok(received.includes(serverFrame(PONG, data)))
      assert.equal(String(await server.receive({ timeout: 10_000 })), parts.join(''))
    })
    await fc.assert(property, { seed: 1, numRuns: 30 })
  })

  for (const protocol of ['ZWS2.0', 'ZWS2.0/NULL']) {
    it(`answers PING and CLOSE as the first frames of ${protocol}, and ignores frames after CLOSE`, async () => {
      using server = new Pull({ maxMessageSize: 40 })
      const data = Buffer.alloc(125, 'p')
      const frames = [clientFrame(PING, data), clientFrame(CLOSE, STATUS), clientFrame(PING, 'late')]
      const received = await exchange(await server.bind('ws://127.0.0.1:*'), frames, protocol)
      assert.ok(received.includes(serverFrame(PONG, data)))
      assert.deepEqual(received.subarray(-4), serverFrame(CLOSE, STATUS))
    })
  }

  it('disconnects a peer that sends an invalid frame', async () => {
    using server = new Pull()
    const endpoint = await server.bind('ws://127.0.0.1:*')
    const invalid = {
      'long PING': clientFrame(PING, Buffer.alloc(126)),
      'half a status': clientFrame(CLOSE, 'x'),
      'reserved bit': clientFrame(FINAL | 0x40 | BINARY, '\0compressed'),
      'no flags': Buffer.concat([clientFrame(BINARY), clientFrame(FINAL)]),
    }
    for (const [name, frame] of Object.entries(invalid)) {
      const received = await exchange(endpoint, [ROUTING_ID, frame])
      assert.ok(!received.includes(PONG) && !received.includes(CLOSE), name)
    }
    assert.equal(server.tryReceive(), null)
  })

  it("sets Peer-Address on a WebSocket client's messages, even if the queue is full", async () => {
    using server = new Pull({ receiveHighWaterMark: 2 })
    const messages = Array<Buffer>(10).fill(clientFrame(FINAL | BINARY, '\0hello'))
    const closed = exchange(await server.bind('ws://127.0.0.1:*'), [
      ROUTING_ID,
      ...messages,
      clientFrame(CLOSE),
    ])
    for (const _ of messages) {
      using message = await types.Message.recv(server)
      assert.equal(message.metadata('Peer-Address'), '127.0.0.1')
    }
    await closed
  })

  const hasWebsockets = isPatched && spawnSync(PYTHON, ['-c', 'import websockets']).status === 0
  describeWith('python3-websockets', hasWebsockets, 'with a Python websockets client', () => {
    it('handles a ping, a message and the closing handshake', async () => {
      using server = new Dealer({ linger: 0 })
      const program = `
import asyncio, sys, websockets
async def main():
    async with websockets.connect(sys.argv[1], subprotocols=["ZWS2.0"]) as peer:
        await peer.send(b"\\0")
        await asyncio.wait_for(await peer.ping(), 20)
        await peer.send([b"", b"\\0he", b"llo"])
    print(peer.close_code)
asyncio.run(main())`
      const { stdout } = await promisify(execFile)(PYTHON, [
        '-c',
        program,
        await server.bind('ws://127.0.0.1:*'),
      ])
      assert.equal(stdout, '1000\n')
      assert.equal(String(await server.receive({ timeout: 10_000 })), 'hello')
    })
  })
})
