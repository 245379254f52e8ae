import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { join as joinPath } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { Context, Dealer, Pull, Push } from '../../src/index.ts'
import { freshFolder } from '../helpers/folder.ts'
import { isPatched } from '../helpers/patched.ts'
import { chooseRounds } from '../helpers/rounds.ts'
import { skipWithout } from '../helpers/skip.ts'
import * as zmtp from '../system/attacks/zmtp.ts'
import { join, upTo } from './ends.ts'

const HANDSHAKE = [zmtp.greeting('NULL', { minor: 1 }), zmtp.command('READY', zmtp.metadata('DEALER'))]
/**
 * Each filler is written separately. Linux buffers 208 KiB by default, so one of these counts fills the
 * buffer exactly and leaves the queue empty.
 */
const FILLER = Buffer.alloc(7000, 'x')
const COUNTS = upTo(8).map((each) => 22 + each)

const LINGER_MS = 30_000

let context: Context

/** Waits for a message through libzmq's only I/O thread, which finishes its earlier work first. */
async function ioThreadCaughtUp(): Promise<void> {
  using push = new Push({ context, linger: 0 })
  using pull = new Pull({ context, linger: 0 })
  await join(pull, push)
  for (const index of upTo(5)) await Promise.all([push.send(index), pull.receive()])
}

/** Returns a socket and the other end of its connection, which reads nothing yet. */
async function connectRawPeer(path: string): Promise<[Dealer, Socket]> {
  const server = createServer({ pauseOnConnect: true }).listen(path)
  const socket = new Dealer({ context, linger: LINGER_MS, receiveHighWaterMark: 2 })
  socket.connect(`ipc://${path}`)
  const [peer] = await once(server, 'connection')
  server.close()
  return [socket, peer]
}

async function shakeHands(peer: Socket): Promise<void> {
  for (const step of HANDSHAKE) {
    peer.write(step)
    await ioThreadCaughtUp()
  }
}

async function fillSendBuffer(path: string, count: number): Promise<[Dealer, Socket]> {
  const [socket, peer] = await connectRawPeer(path)
  await shakeHands(peer)
  for (const _ of upTo(count)) {
    await socket.send(FILLER)
    await ioThreadCaughtUp()
  }
  return [socket, peer]
}

function assertNothingLingers(): void {
  const start = performance.now()
  context.close()
  assert.ok(performance.now() - start < LINGER_MS / 2)
}

async function readUntil(peer: Socket, text: string): Promise<void> {
  let received = ''
  for await (const chunk of peer.iterator({ destroyOnReturn: false })) {
    received += chunk
    if (received.includes(text)) return
  }
  assert.fail(`the connection ended without ${text}`)
}

describe('a connection over ipc with a full kernel buffer', () => {
  const folder = freshFolder()

  beforeEach(() => {
    context = new Context()
  })
  afterEach(() => context.close())

  it('delivers the whole last frame after the socket is closed', async () => {
    for (let size = 180_000; size < 280_000; size += 4000) {
      const frame = Buffer.alloc(size, 'x')
      const [socket, peer] = await connectRawPeer(joinPath(folder(), String(size)))
      await socket.send(frame)
      socket.close()
      await shakeHands(peer)
      assert.ok((await buffer(peer)).subarray(-size).equals(frame), `${size} bytes`)
    }
  })

  it('answers a PING as soon as the peer reads again', async () => {
    for (const count of COUNTS) {
      const [socket, peer] = await fillSendBuffer(joinPath(folder(), String(count)), count)
      peer.write(zmtp.command('PING', Buffer.alloc(2)))
      await ioThreadCaughtUp()
      await readUntil(peer, 'PONG')
      socket.close()
      peer.destroy()
    }
  })

  it('delivers a small message that is sent just before the socket is closed', async function () {
    // The system's libzmq can lose it
    if (!isPatched) skipWithout(this, 'the patched libzmq')
    for (const [index, count] of [...COUNTS, ...COUNTS, ...COUNTS].entries()) {
      const [socket, peer] = await fillSendBuffer(joinPath(folder(), String(index)), count)
      assert.ok(socket.trySend('the end'))
      socket.close()
      await ioThreadCaughtUp()
      assert.equal(String((await buffer(peer)).subarray(-7)), 'the end')
    }
  })

  it('closes once its last message is written, even if the peer reads nothing', async () => {
    const peers: Socket[] = []
    for (const index of upTo(chooseRounds(4, 60))) {
      // Linux reports a local socket as writable only while its buffer is at most a quarter full
      const [socket, peer] = await fillSendBuffer(joinPath(folder(), String(index)), 12)
      assert.ok(socket.trySend('the end'))
      socket.close()
      peers.push(peer)
    }
    assertNothingLingers()
    for (const peer of peers) peer.destroy()
  })

  it('closes if the peer has disconnected while the receive queue was full', async function () {
    // The system's libzmq waits for the whole linger time
    if (!isPatched) skipWithout(this, 'the patched libzmq')
    const [socket, peer] = await fillSendBuffer(joinPath(folder(), 'socket'), 0)
    peer.write(Buffer.concat(upTo(20).map(() => zmtp.frame('unread'))))
    await ioThreadCaughtUp()
    peer.destroy()
    await ioThreadCaughtUp()
    socket.close()
    assertNothingLingers()
  })
})
