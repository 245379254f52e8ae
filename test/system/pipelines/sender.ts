// Sends numbered messages with the default linger, prints `sent`, and ends as its job says.

import { once } from 'node:events'
import { writeSync } from 'node:fs'
import { isMainThread, parentPort, Worker } from 'node:worker_threads'
import { Context, Dealer, Pair, Push, Socket, zctx, zmq, zsocket } from '../../../src/index.ts'
import { heartbeatsOf, type Job } from './plan.ts'

interface Sender {
  readonly socket: Push | Pair | Dealer
  readonly close: () => void
  readonly closeContext: () => void
}

const job: Job = JSON.parse(String(process.argv[2]))
const Class = { Push, Pair, Dealer }[job.type]
const type = { Push: zmq.PUSH, Pair: zmq.PAIR, Dealer: zmq.DEALER }[job.type]

/** The namespaces decide how a socket ends, so a borrowed class may do the rest. */
function open(): Sender {
  if (job.level === 'class') {
    const socket = new Class(job.ending === 'closed context' ? { context: new Context() } : {})
    return { socket, close: () => socket.close(), closeContext: () => socket.context.close() }
  }
  const context = job.level === 'zctx' ? zctx.new() : zctx.global()
  const handle = zsocket.new(context, type)
  const close = (): void => handle.destroy()
  const closeContext = job.level === 'zctx' ? () => zctx.destroy(context) : close
  return { socket: Socket.from(handle) as Sender['socket'], close, closeContext }
}

async function send(): Promise<Sender> {
  const sender = open()
  const { socket } = sender
  Object.assign(socket, { sendHighWaterMark: 0, ...job.security, ...heartbeatsOf(job) })
  for (const address of job.addresses) {
    if (job.binds) await socket.bind(address)
    else socket.connect(address)
  }

  await socket.waitForPeers(job.peers.length)
  await socket.sendMany(Array.from({ length: job.count }, (_, index) => String(index).padEnd(job.size)))
  if (job.disconnects) for (const address of job.addresses) socket.disconnect(address)
  writeSync(1, 'sent\n')
  return sender
}

async function end({ socket, close, closeContext }: Sender): Promise<void> {
  if (job.ending === 'close') close()
  if (job.ending === 'closed context') closeContext()
  if (job.ending === 'process.exit') process.exit(0)
  if (job.ending !== 'end') return
  const result = await socket.end().then(
    () => 'resolved',
    (error) => error.code,
  )
  writeSync(1, `${result}\n`)
  // Exit must not deliver what `end` has missed
  process.kill(process.pid, 'SIGKILL')
}

if (job.ending !== 'terminated worker') await end(await send())
else if (isMainThread) {
  const worker = new Worker(String(process.argv[1]), { argv: process.argv.slice(2) })
  await once(worker, 'message')
  await worker.terminate()
} else {
  const sender = await send()
  setInterval(() => sender, 1000)
  parentPort?.postMessage('sent')
}
