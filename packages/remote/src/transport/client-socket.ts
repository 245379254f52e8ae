import type { Identity, Context as SocketContext } from 'czmq'
import { AccessDenied, type RemoteError, ServiceNotAvailable } from '../common/errors.ts'
import type { Frame } from '../protocol/messages.ts'
import type { Heartbeat } from './heartbeat.ts'
import type { NetworkScope } from './network-scope.ts'

/** How a connection is made. */
export interface ClientSocketOptions {
  endpoint: string
  /** The public key of the daemon, where it has one. */
  key: string | undefined
  certificate: Identity | undefined
  context: SocketContext | undefined
  heartbeat: Heartbeat
  /** Microseconds of busy-waiting for a message. */
  spin?: number | undefined
  /** Where those are who have named the endpoint. */
  reach: NetworkScope
}

/** One attempt to connect. */
export interface Attempt {
  /** The endpoint, with an IP address in the place of a host name. */
  target: string
  /** Whether an earlier attempt has failed. Then a socket takes more time, to find out why. */
  isRetry: boolean
  /** Why the last attempt failed, or its connection ended. */
  reason?: Error | undefined
}

/** What a socket reports; nothing after `close`, `ended` or `refused`. */
export interface ClientSocketEvents {
  /**
   * Messages can be sent: from now on they reach the peer, or are lost with the connection.
   *
   * @param isProven - False if the peer may not speak ZMTP at all: any bytes pass as ZMTP 1.0.
   */
  ready(isProven: boolean): void
  received(frames: Buffer[]): void
  /** It could not connect, or it broke after all its messages were received. */
  ended(reason: Error): void
  /** Another attempt would fail as well: the daemon rejects this client, or an option is invalid. */
  refused(error: Error): void
}

/** One attempt to connect to a daemon, and the connection that results from it. */
export interface ClientSocket {
  /** Begins to connect; throws if that fails at once. */
  begin(): void
  /** Returns whether the message was accepted for sending. */
  send(frames: Frame[]): boolean
  /** Sends a last message, and closes. */
  endWith(frames: Frame[]): void
  /** Closes at once. Calling it again does nothing. */
  close(): void
}

/** Milliseconds within which the last messages are sent. */
export const LINGER = 250
/** Errors of a process that can open no more files or sockets. */
export const FULL: ReadonlySet<unknown> = new Set(['EMFILE', 'ENFILE', 'ENOBUFS', 'ENOMEM'])

/** The error for a client that the daemon has rejected. */
export function rejectedKey({ endpoint }: ClientSocketOptions): RemoteError {
  return new AccessDenied(
    `${endpoint} rejected this client's key. Use a certificate that is among the clients of that service`,
  )
}

/** The error if only one end uses CURVE. */
export function mechanismMismatch({ endpoint, key }: ClientSocketOptions): RemoteError {
  return new ServiceNotAvailable(
    key === undefined
      ? `${endpoint} has a certificate, so its key is needed: ${endpoint}#<key>`
      : `${endpoint} has no certificate, although it is to have a key`,
  )
}

/** The reason of an attempt that has failed with an error of the system. */
export function systemFailure(code: string, target: string): Error {
  return Object.assign(new Error(`connect ${code} ${target}`), { code })
}

/** The reason of a connection that has ended before the daemon replied. A wrong key has this effect. */
export function handshakeFailure({ key }: ClientSocketOptions): Error {
  const hint =
    key === undefined
      ? 'Another kind of server may listen there, or a forwarder without a service behind it'
      : 'Check the public key after "#" in its address'
  return Object.assign(new Error(`there was no reply, although the connection was accepted. ${hint}`), {
    code: 'EPROTO',
  })
}
