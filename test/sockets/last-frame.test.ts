import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { join as joinPath } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { Pull, Push } from '../../src/index.ts'
import * as zmtp from '../attacks/zmtp.ts'
import { freshFolder } from '../helpers/folder.ts'
import { closeAll, join, open, upTo } from './ends.ts'

/** Each message passes through libzmq's only I/O thread, which does its earlier work first. */
async function ioThreadCaughtUp(): Promise<void> {
  const [push, pull] = [open(new Push()), open(new Pull())]
  await join(pull, push)
  for (const index of upTo(5)) await Promise.all([push.send(index), pull.receive()])
  closeAll()
}

/** Sends a frame and closes the socket. Returns the other end of its connection, which has read nothing. */
async function sendAndClose(path: string, frame: Buffer): Promise<Socket> {
  const server = createServer({ pauseOnConnect: true }).listen(path)
  const push = new Push({ linger: 10_000 })
  push.connect(`ipc://${path}`)
  const [peer] = await once(server, 'connection')
  server.close()
  await push.send(frame)
  push.close()
  return peer
}

describe('the last frame of a closed socket', () => {
  const folder = freshFolder()

  it("arrives whole over ipc if it just exceeds the system's buffer", async () => {
    // Linux buffers 208 KiB by default
    for (let size = 180_000; size < 280_000; size += 4000) {
      const frame = Buffer.alloc(size, 'x')
      const peer = await sendAndClose(joinPath(folder(), String(size)), frame)
      for (const step of [zmtp.greeting('NULL'), zmtp.command('READY', zmtp.metadata('PULL'))]) {
        peer.write(step)
        await ioThreadCaughtUp()
      }
      assert.ok((await buffer(peer)).subarray(-size).equals(frame), `${size} bytes`)
    }
  })
})
