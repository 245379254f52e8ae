import { POLLIN } from '../generated/constants.ts'
import type { Pointer } from '../types.ts'
import { isPatched } from './libzmq-build.ts'
import { poll } from './poll.ts'
import { descriptorOf, eventsOf } from './socket-state.ts'

/**
 * The maximum wait in milliseconds. It is longer than an I/O thread usually waits for a CPU core on a busy
 * machine.
 */
const MAX_WAIT_MS = 100

/**
 * Makes a socket take ownership of the listener or connection that `zmq_bind` or `zmq_connect` has just
 * created. An unpatched libzmq transfers the ownership with an internal command to the socket. Until the socket has
 * processed that command, `zmq_unbind` and `zmq_disconnect` ignore the endpoint, and the port stays in use
 * until the socket is closed (`own.cpp:116` in 4.3.4).
 *
 * `zmq_unbind` and `zmq_disconnect` do process pending commands first. But they see no commands at all if an
 * I/O thread has queued an earlier command and has not yet signalled the socket's descriptor. So this
 * function waits until the descriptor is readable, which it usually is already, and then processes the
 * commands.
 */
export function takeOwnership(socket: Pointer, address: string): void {
  if (isPatched() || address.startsWith('inproc:')) return
  const fd = descriptorOf(socket)
  if (fd === -1) return
  poll([{ socket: null, fd, events: POLLIN, revents: 0 }], MAX_WAIT_MS)
  eventsOf(socket)
}
