// Queues a message for an absent peer in each socket, and ends.

import { once } from 'node:events'
import { isMainThread, parentPort, Worker } from 'node:worker_threads'
import { context, zctx, zmq, zsock, zsocket, zstr } from '../../../../src/index.ts'

export type Level = 'class' | 'zsocket' | 'zsock'
export type Type = 'PUSH' | 'DEALER'
export type Exit = 'normal' | 'failure' | 'signal' | 'terminated worker'

export interface Plan {
  readonly levels: readonly Level[]
  readonly addresses: Partial<Record<Type, string>>
  readonly lingers: readonly (number | null)[]
  readonly exit: Exit
}

const plan = JSON.parse(process.argv[2] ?? '') as Plan
/** Keeps the sockets from being garbage-collected. */
const sockets: unknown[] = []

async function queue(level: Level, type: Type, linger: number | null): Promise<void> {
  const address = plan.addresses[type] ?? ''
  if (level === 'class') {
    const socket = context.socket(zmq[type], linger === null ? {} : { linger })
    sockets.push(socket)
    socket.connect(address)
    await socket.send('last')
  } else if (level === 'zsock') {
    const socket = zsock.new(zmq[type])
    sockets.push(socket)
    if (linger !== null) zsock.setLinger(socket, linger)
    zsock.connect(socket, address)
    zstr.send(socket, 'last')
  } else {
    const socket = zsocket.new(zctx.new(), zmq[type])
    sockets.push(socket)
    if (linger !== null) zsocket.setLinger(socket, linger)
    zsocket.connect(socket, address)
    zstr.send(socket, 'last')
  }
}

async function queueAll(): Promise<void> {
  for (const level of plan.levels)
    for (const type of Object.keys(plan.addresses) as Type[])
      for (const linger of plan.lingers) await queue(level, type, linger)
}

if (!isMainThread) {
  await queueAll()
  parentPort?.on('message', () => sockets).postMessage('queued')
} else if (plan.exit === 'terminated worker') {
  const worker = new Worker(process.argv[1] ?? '', { argv: process.argv.slice(2) })
  await once(worker, 'message')
  await worker.terminate()
} else await queueAll()

if (isMainThread) console.log('ending')
if (plan.exit === 'failure') process.exit(3)
if (plan.exit === 'signal') {
  setInterval(() => sockets, 1000)
  process.on('SIGTERM', () => process.exit(0))
  process.kill(process.pid, 'SIGTERM')
}
