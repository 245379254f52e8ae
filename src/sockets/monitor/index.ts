import { threadId } from 'node:worker_threads'
import { CzmqError, invalidValue } from '../../common/errors.ts'
import { failure } from '../../guards/failure.ts'
import { isHandle, onDestroy, socketOf } from '../../handles/handle.ts'
import type { Zsocket } from '../../handles/socket-kinds.ts'
import { LINGER, PAIR, RCVHWM } from '../../raw/generated/constants.ts'
import { C } from '../../raw/index.ts'
import { writeInteger } from '../../raw/io/socket-option-access.ts'
import { type Zctx, zctxKind } from '../../zctx/kind.ts'
import { make } from '../../zsocket/make.ts'

/** The pair that receives each socket's events; libzmq allows only one. */
const monitors = new WeakMap<Zsocket, Zsocket>()
/** The socket whose events a pair receives. */
const sources = new WeakMap<Zsocket, Zsocket>()
/** Distinguishes the threads that share a context. `crypto` would take several milliseconds to load. */
const INSTANCE = `${threadId}.${Math.random()}`
let started = 0

/**
 * Starts libzmq's monitor for a socket, and returns the PAIR socket that receives the events (see
 * {@link decodeEvent}). libzmq sends events by blocking calls, on its own threads and on the socket's. So the
 * pair has no high-water mark, and the monitor is stopped before the pair is closed.
 */
export function monitor(socket: Zsocket): Zsocket {
  if (socket.destroyed) throw new CzmqError('EBADF', 'EBADF: the socket is closed', { errno: 9 })
  const pair = make(contextOf(socket), PAIR)
  try {
    start(socket, pair)
  } catch (error) {
    pair.destroy()
    throw error
  }
  monitors.set(socket, pair)
  sources.set(pair, socket)
  onDestroy(pair, () => stopMonitor(socket, pair))
  return pair
}

function contextOf(socket: Zsocket): Zctx {
  const { owner } = socket
  if (!isHandle(zctxKind, owner)) throw invalidValue('socket', 'has a context that is not known')
  return owner
}

/** Connects the pair before it starts the monitor, so that every event has a receiver. */
function start(socket: Zsocket, pair: Zsocket): void {
  const address = `inproc://czmq.events.${INSTANCE}.${++started}`
  const receiver = socketOf(pair, 'pair')
  for (const option of [RCVHWM, LINGER])
    if (writeInteger(receiver, option, 0) === -1) throw failure('zmq_setsockopt')
  if (C.zmq_connect(receiver, address) === -1) throw failure('zmq_connect', { address })
  const observed = socketOf(socket, 'socket')
  // Stops any previous monitor, which gets its last event
  C.zmq_socket_monitor(observed, null, 0)
  if (C.zmq_socket_monitor(observed, address, ALL) === -1) throw failure('zmq_socket_monitor')
}

/** The mask of all events in version 1 of libzmq's monitor protocol. */
const ALL = 0xffff

/** Stops a monitor, which sends its last event. The monitor of a closed socket stops by itself. */
export function stopMonitor(socket: Zsocket, pair: Zsocket): void {
  if (socket.destroyed || monitors.get(socket) !== pair) return
  monitors.delete(socket)
  C.zmq_socket_monitor(socketOf(socket, 'socket'), null, 0)
}

/** Whether a pair receives the events of a closed socket, whose monitor can no longer be stopped. */
export function monitorsClosedSocket(pair: Zsocket): boolean {
  const socket = sources.get(pair)
  return socket?.destroyed === true && monitors.get(socket) === pair
}
