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
  /** Where those are who have named the endpoint. */
  reach: NetworkScope
}

/** What a connection tells. */
export interface ClientSocketEvents {
  /** Messages can be sent: from now on they reach somebody, or are lost with the connection. */
  ready(connection: ClientSocket): void
  received(connection: ClientSocket, frames: Buffer[]): void
  /** It broke; all that had come was told before. */
  lost(connection: ClientSocket): void
  /** Nobody was there; it is tried again. */
  failed(connection: ClientSocket): void
  /** There will be none: the daemon does not let us in, or we may not go there. */
  refused(connection: ClientSocket, error: RemoteError): void
}

/** One connection to a daemon. It is not used again after it has broken. */
export interface ClientSocket {
  /** Whether a peer has closed connections during their handshake, as it does for a wrong key. */
  readonly turnedAway: boolean
  /** Begins to connect. */
  begin(): void
  /** Returns whether the message was accepted for sending. */
  send(frames: Frame[]): boolean
  /** Sends a last message, and closes. */
  endWith(frames: Frame[]): void
  /** Closes at once. Calling it again does nothing. */
  close(): void
}

/** Milliseconds between two attempts to connect. */
export const RETRY = 100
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
