import type { CzmqError } from '../../common/errors.ts'
import type { Socket } from '../base/socket.ts'

/**
 * Channels of `node:diagnostics_channel`, for programs that trace sockets. Each event is published in its own
 * microtask, so a subscriber never runs in the middle of a socket operation, and may use the socket freely.
 */

/** The data of `czmq:socket:create` and `czmq:socket:close`. All other channels have these fields, too. */
export interface SocketTrace {
  /** The socket; `null` if it was closed by the garbage collector. */
  readonly socket: Socket | null
  /** A number that is unique among the sockets of this thread. */
  readonly id: number
  /** The name of the socket's type, such as `'Push'`. */
  readonly type: string
}

/** The data of `czmq:socket:connect`, `czmq:socket:unbind` and `czmq:socket:disconnect`. */
export interface AddressTrace extends SocketTrace {
  /** The address that the program passed. */
  readonly address: string
}

/** The data of `czmq:socket:bind`. */
export interface BindTrace extends AddressTrace {
  /** The actual endpoint: `'tcp://127.0.0.1:49152'`. */
  readonly endpoint: string
}

/** The data of `czmq:socket:accept`, `czmq:socket:connected` and `czmq:socket:disconnected`. */
export interface PeerTrace extends SocketTrace {
  /** The endpoint of the connection, as {@link Socket.events} reports it. */
  readonly address: string
}

/** The data of `czmq:socket:send`. */
export interface SendTrace extends SocketTrace {
  /** Copies of the frames. For a draft socket, they include the routing id or group. */
  readonly message: readonly (Uint8Array | string)[]
}

/** The data of `czmq:socket:receive`. */
export interface ReceiveTrace extends SocketTrace {
  /** The same frames that the program receives. For a draft socket, they include the routing id or group. */
  readonly message: readonly Uint8Array[]
}

/** The data of `czmq:socket:error`. */
export interface ErrorTrace extends SocketTrace {
  /** The error that the program receives. Its `syscall` names the function that failed. */
  readonly error: CzmqError
}

/**
 * The data of each channel. A message counts as sent when libzmq accepts it, and as received when the program
 * gets it. Messages that a {@link Proxy} forwards count as neither. Only errors of libzmq are published, not
 * invalid arguments, timeouts or aborts.
 *
 * @example
 * ```ts
 * import { subscribe } from 'node:diagnostics_channel'
 * import type { SocketChannels } from 'czmq'
 *
 * subscribe('czmq:socket:send', (trace) => {
 *   const { type, id, message } = trace as SocketChannels['czmq:socket:send']
 *   console.log(`${type} ${id} has sent ${message.length} frames`)
 * })
 * ```
 */
export interface SocketChannels {
  /** A socket was created. */
  'czmq:socket:create': SocketTrace
  /** A socket was closed, or its handle was destroyed. Not published at process exit. */
  'czmq:socket:close': SocketTrace
  /** A socket was bound. */
  'czmq:socket:bind': BindTrace
  /** A socket was unbound. */
  'czmq:socket:unbind': AddressTrace
  /** `connect` was called on a socket. */
  'czmq:socket:connect': AddressTrace
  /** `disconnect` was called on a socket. */
  'czmq:socket:disconnect': AddressTrace
  /**
   * A bound socket has accepted a connection. This event and the next two are published only for sockets that
   * bind or connect while one of the three channels has a subscriber. If the program observes the socket
   * ({@link Socket.events}), they are published when it reads the events.
   */
  'czmq:socket:accept': PeerTrace
  /** An outgoing connection was established or re-established. */
  'czmq:socket:connected': PeerTrace
  /** A connection was lost, or its peer has ended it. */
  'czmq:socket:disconnected': PeerTrace
  /** A message was sent. */
  'czmq:socket:send': SendTrace
  /** A message was received. */
  'czmq:socket:receive': ReceiveTrace
  /** A socket operation failed in libzmq. */
  'czmq:socket:error': ErrorTrace
}
