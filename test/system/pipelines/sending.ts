// The sender's part of a pipeline, for a child and for the test's own process.

import { Context, Dealer, Pair, Push, Router, Socket, zctx, zmq, zsocket } from '../../../src/index.ts'
import { heartbeatsOf, type Job } from './plan.ts'

export interface Sender {
  readonly socket: Push | Pair | Dealer | Router
  readonly close: () => void
  readonly closeContext: () => void
}

/** Gets the sender's lines: `sent`, the code of the first failed send, and the outcome of `end`. */
export type Print = (line: string) => void

const CLASSES = { Push, Pair, Dealer, Router }
const TYPES = { Push: zmq.PUSH, Pair: zmq.PAIR, Dealer: zmq.DEALER, Router: zmq.ROUTER }
/** The high-water mark of a sender that does not await its sends, so that most of them wait. */
const LOW_MARK = 5

/** The namespaces decide how a socket ends, so a borrowed class may do the rest. */
export function open(job: Job): Sender {
  if (job.level === 'class') {
    const socket = new CLASSES[job.type](job.ending === 'closed context' ? { context: new Context() } : {})
    return { socket, close: () => socket.close(), closeContext: () => socket.context.close() }
  }
  const context = job.level === 'zctx' ? zctx.new() : zctx.global()
  const handle = zsocket.new(context, TYPES[job.type])
  const close = (): void => handle.destroy()
  const closeContext = job.level === 'zctx' ? () => zctx.destroy(context) : close
  return { socket: Socket.from(handle) as Sender['socket'], close, closeContext }
}

/** Sends numbered messages, and prints `sent`. */
export async function send(job: Job, { socket }: Sender, print: Print): Promise<void> {
  const sendHighWaterMark = job.awaitsSends ? 0 : LOW_MARK
  Object.assign(socket, { sendHighWaterMark, ...job.security, ...heartbeatsOf(job) })
  if (job.hasNoLinger) socket.linger = 0
  if (job.isRejected && job.place === 'this process')
    socket.events.on('handshake:error:auth', () => undefined)
  for (const address of job.addresses) {
    if (job.binds) await socket.bind(address)
    else socket.connect(address)
  }
  if (!job.isRejected) await socket.waitForPeers(job.peers.length)

  const messages = Array.from({ length: job.count }, (_, index) => {
    const text = String(index).padEnd(job.size)
    return job.type === 'Router' ? [`peer ${index % job.peers.length}`, text] : [text]
  })
  if (job.awaitsSends) await socket.sendMany(messages)
  else Promise.all(messages.map((each) => socket.send(each))).catch(({ code }) => print(`send: ${code}`))

  if (job.disconnects) for (const address of job.addresses) socket.disconnect(address)
  print('sent')
}

/** Takes the ending's steps that do not end the process. */
export async function finish(job: Job, { socket, close, closeContext }: Sender, print: Print): Promise<void> {
  if (job.ending === 'close') close()
  if (job.ending === 'closed context') closeContext()
  if (job.ending !== 'end') return
  const result = await socket.end().then(
    () => 'resolved',
    ({ code }) => code,
  )
  print(`end: ${result}`)
}
