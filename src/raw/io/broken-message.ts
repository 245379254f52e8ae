import { native } from '../binding/native.ts'
import { DEALER, DONTWAIT, PAIR, PUSH } from '../generated/constants.ts'
import { preserveErrno } from '../library/errno.ts'
import type { Pointer } from '../types.ts'
import { isPatched } from './libzmq-build.ts'
import { typeOf } from './socket-state.ts'

const EMPTY_FRAME = new Uint8Array(0)

/**
 * Ends a partly sent message by sending an empty final frame, and preserves errno.
 *
 * If the peer disconnects in the middle of a message, libzmq refuses the next frame with EAGAIN. A PUSH or
 * DEALER socket then drops all frames up to and including the next final frame (`lb.cpp:122` in 4.3.4).
 * Without the empty frame, it would drop the whole next message, which may be for another peer. With this
 * project's patches, a PAIR behaves in the same way.
 */
export function endBrokenMessage(socket: Pointer): void {
  // Even reading an option changes errno in libzmq 4.3.5
  preserveErrno(() => {
    const type = typeOf(socket)
    if (type === PUSH || type === DEALER || (type === PAIR && isPatched()))
      native.zmq_send(socket, EMPTY_FRAME, 0, DONTWAIT)
  })
}
