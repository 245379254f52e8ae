import type { Pointer } from '../types.ts'

/**
 * Tracks sockets that are in the middle of sending a multipart message.
 *
 * A thread that must not block for long (see interruptible.ts) first tries each send with `ZMQ_DONTWAIT`, and
 * repeats it after `EAGAIN`. That is unsafe for the last frame of a multipart message. If the peer has
 * disconnected, libzmq drops the earlier frames and fails with `EAGAIN`. The repeated call would then send
 * the last frame on its own to another peer. So the last frame must be sent with a blocking call, which drops
 * the whole message in that case.
 */

/**
 * The sockets whose most recent frame had the "more" flag. The same socket can appear under two pointers, its
 * `zsock_t` and its libzmq socket, so a lookup could miss it. Therefore, while this set is not empty, every
 * socket is treated as being in the middle of a message. That is safe, and only slower.
 */
const sockets = new Set<Pointer>()

/**
 * Records a frame that is about to be sent. Returns false if it may be the last frame of a multipart message.
 */
export function noteFrame(socket: Pointer, hasMore: boolean): boolean {
  if (hasMore) sockets.add(socket)
  else if (sockets.size > 0) {
    sockets.delete(socket)
    return false
  }
  return true
}
