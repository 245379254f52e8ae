// A worker sends a message to the address in the first argument, where no peer is listening yet. The main
// thread imports czmq, but creates no socket.
import { writeSync } from 'node:fs'
import { isMainThread, Worker } from 'node:worker_threads'
import { Push } from '../../../src/index.ts'

const [address = ''] = process.argv.slice(2)

if (isMainThread) {
  new Worker(new URL(import.meta.url), { argv: [address] })
  process.on('exit', () => writeSync(1, 'exiting\n'))
} else {
  // The message can only be delivered by a reconnect after the main thread has stopped
  using socket = new Push({ reconnectInterval: 500 })
  socket.connect(address)
  await socket.send('from the worker')
}
