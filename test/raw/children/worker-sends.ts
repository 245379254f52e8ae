import { once } from 'node:events'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { C, type Pointer, type Zsock, zframe, zmq, zsock, zstr } from '../../../src/index.ts'

type Send = (socket: Zsock, text: string, hasMore: boolean) => unknown

const raw = (socket: Zsock) => C.zsock_resolve(socket.pointer) as Pointer

const SENDS: readonly Send[] = [
  (socket, text, hasMore) => (hasMore ? zstr.sendm : zstr.send)(socket, text),
  (socket, text, hasMore) => zframe.send(zframe.from(text), socket, hasMore ? zframe.MORE : 0),
  (socket, text, hasMore) => (hasMore ? C.zstr_sendm : C.zstr_send)(socket.pointer, text),
  (socket, text, hasMore) => C.zmq_send(raw(socket), text, text.length, hasMore ? zmq.SNDMORE : 0),
  (socket, text, hasMore) => C.zframe_send([C.zframe_from(text)], socket.pointer, Number(hasMore)),
]

let endpointCount = 0

/**
 * Returns the first frame that the remaining peer receives after the other has disconnected in the middle of
 * a message.
 */
function breakMessage(sendFirst: Send, sendLast: Send): string | null {
  const endpoint = `inproc://broken-${endpointCount++}`
  using sender = zsock.newPush(`@${endpoint}`)
  // Until this socket is used, it does not confirm the disconnection
  using leaving = zsock.newPull(`@${endpoint}-leaving`)
  zsock.connect(sender, zsock.endpoint(leaving) as string)
  sendFirst(sender, 'first', true)
  using remaining = zsock.newPull(`>${endpoint}`)
  zsock.disconnect(sender, `${endpoint}-leaving`)
  // Lets the socket process its commands
  zsock.events(sender)
  sendLast(sender, 'last', false)
  zstr.send(sender, 'next message')
  return zstr.recv(remaining)
}

/** Sends the values for which a non-blocking form might differ from the function of C. */
function exchangeStrings(): unknown[] {
  using receiver = zsock.newPull('inproc://strings')
  using sender = zsock.newPush('inproc://strings')
  const results = ['', 'é€', 'cut\0here', null].map((text) => C.zstr_send(sender.pointer, text))
  C.zmq_send_const(raw(sender), 'constant', 5, 0)
  const frames = [...results, 0].map(() => zstr.recv(receiver))
  zstr.send(sender, 'text')
  return [results, frames, C.zstr_recv(receiver.pointer)]
}

function report(): unknown {
  const firstFrames = SENDS.flatMap((first) => SENDS.map((last) => breakMessage(first, last)))
  return { firstFrames: [...new Set(firstFrames)], strings: exchangeStrings() }
}

function duplicateForever(): void {
  const list = C.zlistx_new()
  C.zlistx_set_duplicator(list, () => {
    parentPort?.postMessage('duplicating')
    for (;;) C.zclock_sleep(1000)
  })
  C.zlistx_add_end(list, 'item')
}

const start = (task: string) => new Worker(new URL(import.meta.url), { workerData: task })

if (isMainThread) {
  const [worker] = await once(start('report'), 'message')
  const duplicating = start('duplicate')
  await once(duplicating, 'message')
  await duplicating.terminate()
  console.log(JSON.stringify(worker))
} else if (workerData === 'report') parentPort?.postMessage(report())
else duplicateForever()
