import type { Identity, Context as SocketContext } from 'czmq'
import { AccessDenied, type RemoteError, ServiceNotAvailable } from '../common/errors.ts'
import type { Frame } from '../protocol/messages.ts'
import type { Heartbeat } from './heartbeat.ts'
import type { NetworkScope } from './network-scope.ts'

/** The options of a client's connection. */
export interface ClientSocketOptions {
  endpoint: string
  /** The public key of the daemon, if it has one. */
  key: string | undefined
  certificate: Identity | undefined
  context: SocketContext | undefined
  heartbeat: Heartbeat
  /** Microseconds of busy-waiting for a message. */
  spin?: number | undefined
  /** The location of the peer that supplied the endpoint. */
  reach: NetworkScope
}

/** One attempt to connect. */
export interface ConnectAttempt {
  /** The endpoint, with its host name replaced by an IP address. */
  target: string
  /**
   * Whether an earlier attempt has failed. If so, the socket connects in a slower way that reveals the cause
   * of a failure.
   */
  isRetry: boolean
  /** Why the last attempt failed, or its connection ended. */
  reason?: Error | undefined
}

/** The events of a client's socket. There are none after `close`, `ended` or `refused`. */
export interface ClientSocketEvents {
  /**
   * Called when messages can be sent. From now on, they reach the peer or are lost with the connection.
   *
   * @param isProven - Whether the peer is known to speak ZMTP, ZeroMQ's protocol. It is false for a ZMTP 1.0
   *   greeting, which cannot be distinguished from arbitrary bytes.
   */
  ready(isProven: boolean): void
  received(frames: Buffer[]): void
  /** Called if connecting fails, or if the connection breaks. All received messages are delivered first. */
  ended(reason: Error): void
  /**
   * Called if connecting fails and a retry would not help: the daemon rejects this client, or an option is
   * invalid.
   */
  refused(error: Error): void
}

/** One attempt to connect to a daemon, and the connection that results from it. */
export interface ClientSocket {
  /**
   * Whether the connection is reset if it is closed while data is still arriving. A reset can discard the
   * most recently sent messages.
   */
  readonly resetsOnClose?: boolean
  /** Whether the socket splits joined frames. Direct sockets have no need of them, because they join their writes. */
  readonly acceptsJoined?: boolean
  /** Begins to connect; throws if that fails at once. */
  begin(): void
  /** Lets the socket join messages, because the daemon accepts that. */
  startJoining?(): void
  /** Returns whether the message was accepted for sending. */
  send(frames: Frame[]): boolean
  /** Sends a last message, and closes. */
  sendAndClose(frames: Frame[]): void
  /** Closes at once. Calling it again does nothing. */
  close(): void
}

/** How long a closed socket still sends its last messages. */
export const LINGER_MS = 250
/** The error codes of a process that cannot open more files or sockets. */
export const SOCKET_LIMIT_CODES: ReadonlySet<unknown> = new Set(['EMFILE', 'ENFILE', 'ENOBUFS', 'ENOMEM'])

/** Returns the error for a client that the daemon has rejected. */
export function createRejectedKeyError({ endpoint }: { endpoint: string }): RemoteError {
  return new AccessDenied(
    `${endpoint} rejected this client's key. Use a certificate that is among the clients of that service`,
  )
}

/** Returns the error for a connection on which only one end uses CURVE. */
export function createMechanismError({ endpoint, key }: ClientSocketOptions): RemoteError {
  return new ServiceNotAvailable(
    key === undefined
      ? `${endpoint} has a certificate, so its key is needed: ${endpoint}#<key>`
      : `${endpoint} has no certificate, but a key was given for it. Give the daemon its certificate, or connect without the key`,
  )
}

/** Returns the error for an attempt that has failed with a system error code. */
export function createConnectError(code: string, target: string): Error {
  return Object.assign(new Error(`connect ${code} ${target}`), { code })
}

/**
 * Returns the error for a connection that ended before the daemon replied. One possible cause is a wrong
 * public key in the address.
 */
export function createHandshakeError({ key }: ClientSocketOptions): Error {
  const hint =
    key === undefined
      ? 'Another kind of server may listen there, or a forwarder without a service behind it'
      : 'Check the public key after "#" in its address'
  return Object.assign(new Error(`there was no reply, although the connection was accepted. ${hint}`), {
    code: 'EPROTO',
  })
}
