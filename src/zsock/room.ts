import { closeSync, openSync } from 'node:fs'
import { devNull } from 'node:os'
import { errnoName } from '../common/errors.ts'
import { releaseWatchIfCrowded } from '../endpoints/handshake-watch.ts'
import { failure, failureOf } from '../guards/failure.ts'
import { globalContext } from '../handles/socket-kinds.ts'
import { closeSocket, openSocket } from '../raw/closing/worker-cleanup.ts'
import { IO_THREADS, STREAM } from '../raw/generated/constants.ts'
import { C } from '../raw/index.ts'
import { lastErrno } from '../raw/library/errno.ts'
import { hasRoomForContext } from '../raw/system/headroom.ts'
import type { Pointer } from '../raw/types.ts'

/**
 * `zsock_new` aborts the process if libzmq cannot create the socket. These checks predict that failure. A
 * context has a fixed number of slots, one for each socket, and the checks do not use one up. One race
 * remains: another thread can take the last slot after the check.
 */

/** An invalid socket type, used as a probe. */
const INVALID_SOCKET_TYPE = 9999

let hasContextStarted = false
/** The draft types that the library is known to support. */
const supportedDraftTypes = new Set<number>()

/**
 * Throws if `zsock_new` would fail to create a socket of this type.
 *
 * @throws {@link CzmqError} `EMFILE`, `EAGAIN`, `EINVAL`, `ETERM`.
 */
export function checkCanCreateSocket(type: number): void {
  releaseWatchIfCrowded()
  const context = globalContext()
  requireSlot(context)
  if (type <= STREAM || supportedDraftTypes.has(type)) return
  const socket = openSocket(context, type, null)
  if (!socket) throw failure('zsock_new')
  closeSocket(socket)
  supportedDraftTypes.add(type)
  requireSlot(context)
}

/**
 * Throws unless the context has a free slot for a socket. It tries to create a socket of an invalid type.
 * libzmq takes a slot before it checks the type, and releases the slot at once. So `EINVAL` means that a slot
 * was free.
 */
function requireSlot(context: Pointer): void {
  if (!hasContextStarted && !hasRoomForContext(C.zmq_ctx_get(context, IO_THREADS))) throw failure('zsock_new')
  hasContextStarted = true
  C.zmq_socket(context, INVALID_SOCKET_TYPE)
  const errno = lastErrno()
  if (errnoName(errno) !== 'EINVAL') throw failureOf(errno, 'zsock_new')
  requireDescriptor()
}

function requireDescriptor(): void {
  try {
    closeSync(openSync(devNull, 'r'))
  } catch (error) {
    const { code, errno = 0 } = error as NodeJS.ErrnoException
    if (code === 'EMFILE' || code === 'ENFILE') throw failureOf(-errno, 'zsock_new')
  }
}
