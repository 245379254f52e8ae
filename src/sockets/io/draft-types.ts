import type { IoBackend } from '../../event-loop/index.ts'
import { drainLabelled, type Label, labelledSender } from '../../raw/io/labelled-frames.ts'
import { SocketType } from '../socket-types.ts'

/** How libzmq's draft socket types differ from the stable ones. */

const { Server, Client, Radio, Dish, Gather, Scatter, Datagram, Peer, Channel } = SocketType

const THREAD_SAFE_TYPES: readonly number[] = [Server, Client, Radio, Dish, Gather, Scatter, Peer, Channel]

/** Whether sockets of a type may be used by several threads, and so have no descriptor. */
export function isThreadSafe(type: number): boolean {
  return THREAD_SAFE_TYPES.includes(type)
}

/** Returns the kind of label that messages of a type carry besides their one frame, or null. */
export function labelOf(type: number): Label | null {
  if (type === Server || type === Peer) return 'routingId'
  if (type === Radio || type === Dish) return 'group'
  return type === Datagram ? 'address' : null
}

/** Adapts a backend to sockets whose messages have a label. Do not call `receiveInto` on the result. */
export function labelledBackend(backend: IoBackend, label: Label | null): IoBackend {
  if (label === null) return backend
  const sender = (socket: Parameters<IoBackend['sender']>[0]) => labelledSender(socket, label)
  const sending = { ...backend, sender, partsSender: undefined }
  if (label === 'address') return sending
  return { ...sending, drain: (socket, into, limit) => drainLabelled(socket, label, into, limit) }
}
