import { ENABLE_JOINING } from '../common/join-hook.ts'
import { type Dealer, type Router, Socket } from '../index.ts'

/**
 * Makes libzmq concatenate the socket's queued messages of one frame, except over `inproc://`. It holds such
 * messages for up to 5 ms, until another kind of message follows for the same peer. An empty message of one
 * frame ends that wait, and is not sent. Call it before the socket binds or connects.
 *
 * @returns Whether libzmq can do that. A system's libzmq cannot.
 */
export function enableJoining(socket: Dealer | Router): boolean {
  // `socket.handle` would give access to the option, but also stop the socket from reading ahead
  return Reflect.get(Socket, ENABLE_JOINING)(socket) === true
}
