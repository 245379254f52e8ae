// The types that a gateway or a callback server uses to authorise the connections to its `Listener`.
import type { BatchOptions } from '../../session/route.ts'
import type { TcpLocation } from '../uri.ts'
import type { ProxyImporter } from '../values/builder.ts'
import type { Exporter } from '../values/converter.ts'
import type { Serializer } from '../values/serializers.ts'
import type { Target } from './target.ts'

export interface Caller {
  readonly isRemote: boolean
  /** The listener's address, as it appears in the URIs that this caller receives. */
  readonly location: TcpLocation
}

/** A client, and the contents of its handshake message. */
export interface Greeting extends Caller {
  readonly object: string
  readonly handshake: unknown
  readonly serializer: Serializer
}

/** The object that an accepted connection may call, and the hooks for its calls. */
export interface Access {
  /**
   * Opens the object that the connection calls. If this rejects with `AccessDenied`, the connection is still
   * accepted, but each call raises that error. Any other error refuses the connection.
   */
  readonly open: () => Promise<Target>
  /**
   * Whether the caller was accepted without the gateway's key. Such a caller keeps the strict limits that
   * apply before the handshake, such as a small message size.
   */
  readonly isAnonymous?: boolean
  readonly exporter?: Exporter
  readonly importer?: ProxyImporter
  /** Wraps each call, and each read of a stream. */
  readonly around?: (run: () => unknown, options: BatchOptions) => unknown
  /** Called once, after the connection has ended and its one-way calls have been made. */
  readonly release?: () => void
}
