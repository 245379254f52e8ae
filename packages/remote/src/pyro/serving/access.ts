// The types with which the owner of a listener authorises connections.
import type { BatchOptions } from '../../session/route.ts'
import type { TcpLocation } from '../uri.ts'
import type { Importer } from '../values/builder.ts'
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

/** The target and hooks of an accepted connection. */
export interface Access {
  /**
   * Opens the target. If it rejects with `AccessDenied`, each call raises that error. Other errors refuse the
   * connection.
   */
  readonly open: () => Promise<Target>
  /**
   * Whether the caller has not sent the required key. The strict limits that apply before a handshake, such
   * as a small message size, then remain in force.
   */
  readonly isAnonymous?: boolean
  readonly exporter?: Exporter
  readonly importer?: Importer
  /** Wraps each call, and each read of a stream. */
  readonly around?: (run: () => unknown, options: BatchOptions) => unknown
  /** Called once, after the connection has ended and its one-way calls have been made. */
  readonly release?: () => void
}
