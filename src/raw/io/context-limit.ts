import { native } from '../binding/native.ts'
import { MAX_MSGSZ, MAXMSGSIZE } from '../generated/constants.ts'
import type { Pointer } from '../types.ts'
import { writeInt64 } from './socket-option-access.ts'

/** The default `ZMQ_MAX_MSGSZ` of a context. */
const NO_LIMIT = 2 ** 31 - 1

/**
 * Copies a context's `ZMQ_MAX_MSGSZ` to the `ZMQ_MAXMSGSIZE` of a new socket. libzmq stores the context's
 * limit, but does not apply it.
 */
export function inheritMessageLimit(context: Pointer, socket: Pointer): void {
  const limit = native.zmq_ctx_get(context, MAX_MSGSZ)
  if (limit >= 0 && limit < NO_LIMIT) writeInt64(socket, MAXMSGSIZE, BigInt(limit))
}
