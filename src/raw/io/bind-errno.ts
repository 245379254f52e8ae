import { constants as system } from 'node:os'
import { native } from '../binding/native.ts'
import { BINDTODEVICE, DEALER, IPV6, LINGER } from '../generated/constants.ts'
import { lastErrno, setErrno } from '../library/errno.ts'
import { hasRoomForContext } from '../system/headroom.ts'
import type { Pointer } from '../types.ts'
import { readBytes, readInteger, writeBytes, writeInteger } from './socket-option-access.ts'

/**
 * Finds out why `zmq_bind` failed on a monitored socket. Before `zmq_bind` returns, libzmq sends an event to
 * the monitor, and that can overwrite errno with EAGAIN. A bind never really fails with EAGAIN. So in that
 * case, the bind is repeated on a temporary socket without a monitor, to get the real errno.
 */

const { EADDRINUSE, EAGAIN } = system.errno

/** Sets errno to the actual reason for a failed bind. Call it directly after the failure. */
export function restoreBindErrno(socket: Pointer, address: string): void {
  if (lastErrno() !== EAGAIN) return
  if (hasRoomForContext(1)) setErrno(probeBindErrno(socket, address))
}

function probeBindErrno(socket: Pointer, address: string): number {
  const context = native.zmq_ctx_new()
  const trial = context && native.zmq_socket(context, DEALER)
  if (!trial) return lastErrno()
  writeInteger(trial, LINGER, 0)
  writeInteger(trial, IPV6, readInteger(socket, IPV6) ?? 0)
  const device = readBytes(socket, BINDTODEVICE)
  if (device && device.length > 1) writeBytes(trial, BINDTODEVICE, device, device.length - 1)
  // If the second bind succeeds, the first failed for a temporary reason. Assume that the port was in use
  const errno = native.zmq_bind(trial, address) === -1 ? lastErrno() : EADDRINUSE
  native.zmq_close(trial)
  native.zmq_ctx_term(context)
  return errno
}
