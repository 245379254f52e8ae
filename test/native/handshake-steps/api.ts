import type { AuthenticationHandler } from '../../../src/index.ts'
import type { Name } from './credentials.ts'
import type { ClientName } from './scope.ts'

/** A limit in milliseconds that never expires in a test. */
export const NEVER_MS = 600_000

export interface SocketPlan {
  readonly type: 'PUSH' | 'PULL' | 'DEALER' | 'ROUTER'
  readonly name: Name
  readonly domain: string
  /** The clients in the authenticator's list. */
  readonly listed: ClientName[]
  /** Without it, the classes keep their default, and the namespaces get -1. */
  readonly linger: number | undefined
  readonly heartbeatInterval: number
  readonly heartbeatTimeout: number
}

export interface Received {
  readonly frames: string[]
  readonly userId: string
}

/** A socket of the classes or the namespaces. */
export interface AnySocket {
  attach(verb: 'bind' | 'connect' | 'unbind' | 'disconnect', address: string): unknown
  trySend(frames: string[]): boolean
  isReadable(): boolean
  /** Yields while the socket polls as readable, until it is closed. */
  poll(): AsyncIterable<unknown>
  tryReceive(): Promise<Received | null>
  useEvents(): void
  close(linger?: number): void
}

/** The sockets and the authenticator of one API level. */
export interface Api {
  /** The handler decides for PLAIN and NULL. For CURVE, {@link open} takes one. */
  startAuthenticator(handler?: AuthenticationHandler): void
  closeAuthenticator(): void
  allow(domain: string, names: ClientName[]): void
  open(plan: SocketPlan, handler?: AuthenticationHandler): AnySocket
  /** Connects a socket of the same context to the address, and returns a function that closes it. */
  probe(address: string): () => void
}
