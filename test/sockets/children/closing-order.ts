// Closes monitored sockets in every order, and checks after each that an unrelated connection still works.

import { once } from 'node:events'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { liveHandles, Pull, Push, zctx, zmonitor, zmq, zsock, zsocket, zstr } from '../../../src/index.ts'
import { addonOrigin } from '../../../src/raw/library/addon.ts'
import { collectUntil } from '../../helpers/gc.ts'

const ANY_ENDPOINT = 'tcp://127.0.0.1:*'
const ABSENT_ENDPOINT = process.env.CZMQ_TEST_ABSENT ?? ''

async function closeObservedSocket(ending: string): Promise<void> {
  const socket = new Push({ linger: 300, reconnectInterval: 1 })
  socket.events.on('handshake', () => undefined)
  socket.connect(ABSENT_ENDPOINT)
  await socket.send('never delivered')
  socket.close()
  if (ending === 'exit') process.exit(0)
  if (ending === 'close') socket.events.close()
  parentPort?.postMessage('closed')
}

/** The socket sends events every millisecond for as long as it lingers. */
async function endWorkers(): Promise<void> {
  using push = new Push({ linger: 0 })
  using pull = new Pull({ receiveTimeout: 30_000 })
  push.connect(await pull.bind(ANY_ENDPOINT))
  for (const ending of ['exit', 'close', ...(addonOrigin() ? ['terminate'] : [])]) {
    const worker = new Worker(String(process.argv[1]), { workerData: ending })
    if (ending === 'terminate') worker.once('message', () => void worker.terminate())
    await once(worker, 'exit')
    for (const end = Date.now() + 100; Date.now() < end; await pull.receive()) await push.send('')
  }
  console.log('workers')
}

async function destroyMonitors(): Promise<void> {
  const [push, pull] = [zsock.new(zmq.PUSH), zsock.new(zmq.PULL)]
  zsock.connect(push, `tcp://127.0.0.1:${zsock.bind(pull, ANY_ENDPOINT)}`)
  zsock.setRcvtimeo(pull, 30_000)
  for (const isCollected of [false, true]) {
    monitorLingeringSocket(isCollected)
    await collectUntil(() => liveHandles('zmonitor') === 0)
    for (const end = Date.now() + 100; Date.now() < end;) {
      zstr.send(push, 'passes')
      if (zstr.recv(pull) !== 'passes') throw new Error('The context has stopped')
    }
  }
  console.log('monitors')
}

function monitorLingeringSocket(isCollected: boolean): void {
  const socket = zsock.new(zmq.PUSH)
  const monitor = zmonitor.new(socket)
  zmonitor.listen(monitor, 'ALL')
  zmonitor.start(monitor)
  zsock.setLinger(socket, 300)
  zsock.setReconnectIvl(socket, 1)
  zsock.connect(socket, ABSENT_ENDPOINT)
  zstr.send(socket, 'never delivered')
  zsock.destroy(socket)
  if (!isCollected) zmonitor.destroy(monitor)
}

function destroyContext(): void {
  const context = zctx.new()
  const socket = zsocket.new(context, zmq.PULL)
  const monitor = zmonitor.new(socket)
  zmonitor.listen(monitor, 'ALL')
  zmonitor.start(monitor)
  zsocket.bind(socket, ANY_ENDPOINT)
  zsocket.destroy(context, socket)
  zctx.destroy(context)
  console.log('context')
}

async function observeAndDrop(closesObserver: boolean): Promise<void> {
  const socket = new Pull()
  const { events } = socket
  await socket.bind(ANY_ENDPOINT)
  await events.receive()
  if (closesObserver) events.close()
}

if (isMainThread) {
  await endWorkers()
  await destroyMonitors()
  destroyContext()
  await observeAndDrop(false)
  await observeAndDrop(true)
  await collectUntil(() => liveHandles('zsocket') === 0)
  console.log('collected')
} else await closeObservedSocket(workerData as string)
