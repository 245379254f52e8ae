import { POLLIN } from '../generated/constants.ts'
import type { Pointer } from '../types.ts'
import { poll } from './poll.ts'
import { descriptorOf, eventsOf } from './socket-state.ts'

/** The maximum wait. It exceeds the time that a thread may spend waiting for a CPU core on a busy machine. */
const MAX_WAIT_MS = 100

/**
 * Makes a socket take ownership of the listener or connection that `zmq_bind` or `zmq_connect` has just
 * created. libzmq sends the socket a command for that. Until the command is processed, `zmq_unbind` and
 * `zmq_disconnect` ignore the endpoint, and the port would stay in use until the socket is closed
 * (`own.cpp:116` in 4.3.4).
 *
 * Both functions process commands first, but they miss this command while an I/O thread is about to signal an
 * earlier one. So this function waits for that signal, which has usually arrived already.
 */
export function takeOwnership(socket: Pointer, address: string): void {
  if (address.startsWith('inproc:')) return
  const fd = descriptorOf(socket)
  if (fd === -1) return
  poll([{ socket: null, fd, events: POLLIN, revents: 0 }], MAX_WAIT_MS)
  eventsOf(socket)
}
