// What the owner of a listener decides about a connection.
import type { BatchOptions } from '../../session/route.ts'
import type { TcpLocation } from '../uri.ts'
import type { Importer } from '../values/builder.ts'
import type { Exporter } from '../values/converter.ts'
import type { Serializer } from '../values/serializers.ts'
import type { Target } from './target.ts'

export interface Caller {
  readonly isRemote: boolean
  /** Our address for the URIs that it gets. */
  readonly location: TcpLocation
}

/** A client, and its first message. */
export interface Greeting extends Caller {
  readonly object: string
  readonly handshake: unknown
  readonly serializer: Serializer
}

/** What an accepted connection may use. */
export interface Access {
  /** If it rejects with `AccessDenied`, each call raises that. Other errors refuse the connection. */
  readonly open: () => Promise<Target>
  /** Whether the caller lacks a key that others need. It then keeps the limits of a connection without a handshake. */
  readonly isAnonymous?: boolean
  readonly exporter?: Exporter
  readonly importer?: Importer
  /** Wraps each call, and each read of a stream. */
  readonly around?: (run: () => unknown, options: BatchOptions) => unknown
  /** Called once, when the connection has ended and its one-way calls are made. */
  readonly release?: () => void
}
