import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { join as joinPath } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { library, Pull, Push } from '../../src/index.ts'
import * as zmtp from '../attacks/zmtp.ts'
import { freshFolder } from '../helpers/folder.ts'
import { closeAll, join, open, upTo } from './ends.ts'

const HANDSHAKE = [zmtp.greeting('NULL', { minor: 1 }), zmtp.command('READY', zmtp.metadata('PULL'))]
/** Each is written on its own. Linux buffers 208 KiB by default, so one of these counts fills the buffer with nothing left in the queue. */
const FILLER = Buffer.alloc(7000, 'x')
const COUNTS = upTo(8).map((each) => 22 + each)

/** Each message passes through libzmq's only I/O thread, which does its earlier work first. */
async function ioThreadCaughtUp(): Promise<void> {
  const [push, pull] = [open(new Push()), open(new Pull())]
  await join(pull, push)
  for (const index of upTo(5)) await Promise.all([push.send(index), pull.receive()])
  closeAll()
}

/** Returns a socket and the other end of its connection, which reads nothing yet. */
async function connected(path: string): Promise<[Push, Socket]> {
  const server = createServer({ pauseOnConnect: true }).listen(path)
  const push = new Push({ linger: 10_000 })
  push.connect(`ipc://${path}`)
  const [peer] = await once(server, 'connection')
  server.close()
  return [push, peer]
}

async function shakeHands(peer: Socket): Promise<void> {
  for (const step of HANDSHAKE) {
    peer.write(step)
    await ioThreadCaughtUp()
  }
}

async function filled(path: string, count: number): Promise<[Push, Socket]> {
  const [push, peer] = await connected(path)
  await shakeHands(peer)
  for (const _ of upTo(count)) {
    await push.send(FILLER)
    await ioThreadCaughtUp()
  }
  return [push, peer]
}

async function readUntil(peer: Socket, text: string): Promise<void> {
  let received = ''
  for await (const chunk of peer.iterator({ destroyOnReturn: false })) {
    received += chunk
    if (received.includes(text)) return
  }
  assert.fail(`the connection ended without ${text}`)
}

describe("a connection over ipc that fills the system's buffer", () => {
  const folder = freshFolder()

  it('delivers the last frame of a closed socket whole', async () => {
    for (let size = 180_000; size < 280_000; size += 4000) {
      const frame = Buffer.alloc(size, 'x')
      const [push, peer] = await connected(joinPath(folder(), String(size)))
      await push.send(frame)
      push.close()
      await shakeHands(peer)
      assert.ok((await buffer(peer)).subarray(-size).equals(frame), `${size} bytes`)
    }
  })

  it('answers a PING as soon as the peer reads again', async () => {
    for (const count of COUNTS) {
      const [push, peer] = await filled(joinPath(folder(), String(count)), count)
      peer.write(zmtp.command('PING', Buffer.alloc(2)))
      await ioThreadCaughtUp()
      await readUntil(peer, 'PONG')
      push.close()
      peer.destroy()
    }
  })

  it('delivers a small message that is sent just before the socket is closed', async function () {
    // The system's libzmq can lose it
    if (!library.path.endsWith('czmq.node')) this.skip()
    for (const [index, count] of [...COUNTS, ...COUNTS, ...COUNTS].entries()) {
      const [push, peer] = await filled(joinPath(folder(), String(index)), count)
      assert.ok(push.trySend('the end'))
      push.close()
      await ioThreadCaughtUp()
      assert.equal(String((await buffer(peer)).subarray(-7)), 'the end')
    }
  })
})
