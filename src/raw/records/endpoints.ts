// The one list of a socket's endpoints. libzmq copies the options during `bind` or `connect`, and creates that
// endpoint's connections from the copy.

import type { WarningTiming } from '../../common/warnings.ts'
import { MODE_CHOSEN } from '../io/libzmq-additions.ts'
import type { Pointer } from '../types.ts'
import { SocketField } from './socket-record.ts'
import type { ZapOptions } from './zap-servers.ts'

export type Action = 'bind' | 'connect'

/** An address that a socket is bound or connected to, with the options that it had then. */
export interface Endpoint extends ZapOptions {
  readonly action: Action
  /** After `bind`, it has the actual interface and port. */
  address: string
  /** Whether the program has set an empty `zapDomain`. */
  readonly isOpenByChoice: boolean
  /** Whether the socket's type is STREAM, which has no handshake. */
  readonly isStream?: boolean
  /** What the program has passed to `bind`, and what libzmq has reported. libzmq unbinds only the second. */
  bound?: { readonly requested: string; readonly resolved: string }
  /** The essential settings that the endpoint has. They are read only when the first of them is written. */
  settings?: readonly object[]
  place?: Place | null
  /** How many endpoints of this thread have been the other end of this one. */
  ownPeers?: number
}

/** The current endpoints of this thread at one port or ipc path of this machine, each with its socket. */
export type Place = Readonly<Record<Action, Map<Endpoint, Pointer>>>

export const MAX_HISTORY = 1000

/** The state of an open socket that was bound, connected or monitored. It must not refer to the socket's handle. */
export class Attachment {
  /** The current endpoints, oldest first. */
  readonly endpoints: Map<string, Endpoint> = new Map()
  /** The first {@link MAX_HISTORY} network endpoints, including those that have ended. */
  readonly history: Endpoint[] = []
  /** Whether the socket has ever connected to a network address. */
  hasConnected = false
  usesInproc = false
  /** What added the last endpoint. A constructor is a function such as `zsock.newPub`. */
  origin: 'class' | 'constructor' | 'function' = 'class'
  /** Whether an option has caused a warning since the last endpoint was added. */
  hasWarnedOfOption = false
  /** Emits the warning of a late option, which waits for the end of the event loop iteration. */
  pendingWarning: ((timing?: WarningTiming) => void) | null = null
  /** The socket's ZeroMQ context, from its first network endpoint on. */
  context: Pointer | null = null
  /** Whether that context has had an authenticator since then. */
  wasGuarded = false
  hasWarnedOfSecurity = false
  /** The number of own peers that libzmq has got last. */
  ownPeers: number | null = null
  /** Whether the addon has monitored the socket's handshakes. */
  isWatched = false
  /** The mode of the linger with which it is being closed. */
  lingerMode: number = MODE_CHOSEN
  beforeClose: (() => void) | null = null

  /** Whether it has only ever had one endpoint, to which it connects. After a rejection, it has nothing to deliver. */
  get hasOnePeer(): boolean {
    return this.hasConnected && this.history.length === 1 && !this.usesInproc
  }

  find(action: Action, address: string): Endpoint | undefined {
    return this.endpoints.get(action + address)
  }

  add(endpoint: Endpoint): void {
    const { action, address } = endpoint
    this.endpoints.set(action + address, endpoint)
    this.hasWarnedOfOption = false
    this.pendingWarning = null

    if (address.startsWith('inproc:')) {
      this.usesInproc = true
      return
    }
    this.hasConnected ||= action === 'connect'
    if (this.history.length < MAX_HISTORY) this.history.push(endpoint)
  }

  remove(action: Action, address: string): void {
    const endpoint = this.find(action, address)
    endpoint?.place?.[action].delete(endpoint)
    if (this.endpoints.delete(action + address)) this.pendingWarning = null
  }
}

export const attachments: SocketField<Attachment> = new SocketField()

/** Returns a socket's attachment. The socket must be closed by the functions of `worker-cleanup.ts`. */
export function attachmentOf(socket: Pointer): Attachment {
  return attachments.get(socket) ?? attachments.set(socket, new Attachment())
}
