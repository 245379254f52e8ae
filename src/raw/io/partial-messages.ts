import type { Pointer } from '../types.ts'

/**
 * A thread that waits in time slices first tries to send with `ZMQ_DONTWAIT`, and repeats the call after
 * `EAGAIN`. That is wrong for the last frame of a multipart message. If the peer has disconnected, libzmq
 * drops the earlier frames and fails with `EAGAIN`, so the repeated call would send the last frame alone to
 * another peer. A blocking call drops the whole message.
 */

/**
 * The sockets whose last frame had the "more" flag. A socket can have two addresses, its `zsock_t` and its
 * libzmq socket, so any entry is taken to apply to all sockets. A stale entry only costs time.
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
