// Queues messages in contexts of their own, waits until these have been garbage-collected, and exits.

import { Context, liveHandles, Push, zctx, zmq, zsocket, zstr } from '../../../src/index.ts'
import { collectUntil } from '../../helpers/gc.ts'
import { MESSAGES, reportEnd } from './messages.ts'

export interface CollectedPlan {
  readonly senders: { readonly kind: keyof typeof SENDERS; readonly address: string }[]
  readonly ending: keyof typeof ENDINGS
}

const LONG_LINGER_MS = 600_000

async function sendByClass(address: string, options: { linger?: number } = {}): Promise<Push> {
  const socket = new Push({ context: new Context(), ...options })
  socket.connect(address)
  await socket.sendMany(MESSAGES)
  return socket
}

function sendByNamespace(address: string, linger: number): void {
  const context = zctx.new()
  zctx.setLinger(context, linger)
  const socket = zsocket.new(context, zmq.PUSH)
  zsocket.connect(socket, address)
  for (const each of MESSAGES) zstr.send(socket, each)
}

const SENDERS = {
  'an open socket': (address) => sendByClass(address),
  'a closed socket': async (address) => (await sendByClass(address)).close(),
  'a socket with a long linger': (address) => sendByClass(address, { linger: LONG_LINGER_MS }),
  'a socket with a linger of -1': (address) => sendByClass(address, { linger: -1 }),
  'a zctx with a long linger': (address) => sendByNamespace(address, LONG_LINGER_MS),
  'a zctx with a linger of -1': (address) => sendByNamespace(address, -1),
  'a zctx with a linger of 0': (address) => sendByNamespace(address, 0),
} satisfies Record<string, (address: string) => unknown>

const ENDINGS = {
  'a normal end': () => {},
  'process.exit': () => process.exit(0),
  'an uncaught error': () => {
    throw new Error('planned')
  },
}

async function sendAll({ senders }: CollectedPlan): Promise<void> {
  for (const { kind, address } of senders) await SENDERS[kind](address)
}

const plan: CollectedPlan = JSON.parse(String(process.argv[2]))
await sendAll(plan)
await collectUntil(() => liveHandles() === 0)
process.on('exit', reportEnd)
setImmediate(ENDINGS[plan.ending])
