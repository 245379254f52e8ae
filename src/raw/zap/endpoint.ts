import { native } from '../binding/native.ts'
import { isLentSocketOpen, type LentSocket, lend, reclaimAndClose } from '../closing/thread-end.ts'
import { openSocket } from '../closing/worker-cleanup.ts'
import { LINGER, ROUTER } from '../generated/constants.ts'
import { lastErrno } from '../library/errno.ts'
import { hasSpareDescriptors } from '../system/headroom.ts'
import type { Pointer } from '../types.ts'
import { ZAP_ENDPOINT } from './address.ts'

/**
 * The ZAP endpoint of one context. The thread that opens an agent creates it, and the agent's thread uses it.
 * The endpoint stays bound even if the agent's thread ends. Without an endpoint, libzmq would accept every
 * client, whereas with an endpoint that does not reply, it accepts none.
 */
export class ZapEndpoint {
  /** The socket, as it is passed to the agent's thread. */
  readonly lent: LentSocket
  readonly context: Pointer

  private constructor(context: Pointer, lent: LentSocket) {
    this.context = context
    this.lent = lent
  }

  /** Binds the endpoint; returns errno on failure. */
  static open(context: Pointer): ZapEndpoint | number {
    const socket = hasSpareDescriptors() ? openSocket(context, ROUTER, 0) : null
    if (!socket) return lastErrno()
    native.zmq_setsockopt(socket, LINGER, new Uint8Array(4), 4)
    const endpoint = new ZapEndpoint(context, lend(socket))
    if (native.zmq_bind(socket, ZAP_ENDPOINT) === 0) return endpoint
    const errno = lastErrno()
    endpoint.close()
    return errno
  }

  /**
   * Closes the endpoint. Call it after the agent has stopped using it, or its thread has ended. It unbinds
   * first, because closing alone does not free the address at once.
   */
  close(): void {
    if (isLentSocketOpen(this.lent)) native.zmq_unbind(this.lent.socket, ZAP_ENDPOINT)
    reclaimAndClose(this.lent)
  }
}
