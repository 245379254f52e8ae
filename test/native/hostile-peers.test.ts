import assert from 'node:assert/strict'
import { Pair, Pull, Router, type Socket } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { until } from '../helpers/until.ts'
import { closeAll, freeAddress, nextEvent, open } from '../sockets/ends.ts'
import { Peer } from '../system/attacks/peer.ts'
import * as zmtp from '../system/attacks/zmtp.ts'

describePatched('the patched libzmq and an accepted peer', () => {
  const peers: Peer[] = []

  afterEach(() => {
    for (const each of peers.splice(0)) each.destroy()
    closeAll()
  })

  /** Completes a handshake, and sends one message. */
  async function connectPeer(server: Socket, type: string, id?: Uint8Array): Promise<Peer> {
    const connected = nextEvent(server, 'handshake')
    const peer = new Peer(await server.bind(freeAddress('tcp')))
    peers.push(peer)
    peer.write(Buffer.concat([zmtp.greeting('NULL'), zmtp.command('READY', zmtp.metadata(type, id))]))
    await connected
    peer.write(zmtp.frame('a message of 24 letters.'))
    return peer
  }

  it('a Router generates no routing id that a peer has chosen', async () => {
    const server = open(new Router())
    const idOfPeer = async (id?: Uint8Array): Promise<Buffer> => {
      await connectPeer(server, 'DEALER', id)
      return Buffer.from((await server.receive())[0] ?? '')
    }
    const id = await idOfPeer()
    const increment = (): number => id.writeUInt32BE((id.readUInt32BE(1) + 1) >>> 0, 1)
    increment()
    assert.deepEqual(await idOfPeer(id), id)
    increment()
    assert.deepEqual(await idOfPeer(), id)
  })

  for (const [data, context] of [
    ['', ''],
    ['\0', ''],
    ['\0\0echo', 'echo'],
  ] as const)
    it(`a PING with ${data.length} bytes gets back only its own context`, async () => {
      const peer = await connectPeer(open(new Pull()), 'PUSH')
      peer.write(zmtp.command('PING', Buffer.from(data)))
      await until(() => peer.received.includes(`PONG${context}`))
      const expected = zmtp.command('PONG', Buffer.from(context))
      assert.deepEqual(peer.received.subarray(-expected.length), expected)
    })

  it('a Pair closes the connection of a waiting peer that leaves', async () => {
    const server = open(new Pair())
    await connectPeer(server, 'PAIR')
    await assert.doesNotReject((await connectPeer(server, 'PAIR')).end())
  })
})
