import type { Socket } from '../base/socket.ts'
import type { WaitOptions } from '../io/waiting.ts'
import { drainSocket } from './ending.ts'

/** The method of `Pull` and `Gather`. */
export interface Drainable {
  /**
   * Closes the socket once no peer is connected, and the program has received every message. Loops then end.
   * A timeout or an abort closes the socket, too, and discards its messages. Further calls have the result of the first.
   * If you close the socket meanwhile, the rejection does not count as unhandled, so a listener need not wait for the call.
   *
   * @throws {@link CzmqError} (rejects with) `EAGAIN` on timeout or if the socket is closed during the call, `EBADF`;
   *   `EACCES` or `EPROTO` once libzmq has given up all connections, as after a key was revoked;
   *   `ENOTSUP` with a system's libzmq; or the signal's reason.
   */
  drain(options?: WaitOptions): Promise<void>
}

/** The method of {@link Drainable}, for the prototypes. */
export const drainable = {
  drain(this: Socket, options?: WaitOptions): Promise<void> {
    return drainSocket(this, options)
  },
}
