// Records the endpoints of each socket, because libzmq copies the options during `bind` or `connect`, and creates
// that endpoint's connections from the copy. `missed-options.ts` and `late-options.ts` handle options that come later.

import type { WarningTiming } from '../common/warnings.ts'
import { type AnyHandle, onDestroy } from '../handles/handle.ts'
import { SocketField } from '../raw/records/socket-record.ts'
import type { Pointer } from '../raw/types.ts'
import type { EssentialSetting } from './essential-options.ts'

/** A bound or connected socket, since it got its last endpoint. It must not refer to the socket's handle. */
export interface AttachedSocket {
  readonly socket: Pointer
  readonly endpoints: Map<string, Endpoint>
  readonly isVersion5: boolean
  /** What added the last endpoint. A constructor is a function such as `zsock.newPub`. */
  origin: 'class' | 'constructor' | 'function'
  hasWarned: boolean
  /** Emits the warning of a late option, which waits for the end of the event loop iteration. */
  pendingWarning: ((timing?: WarningTiming) => void) | null
}

type Action = 'bind' | 'connect'

export interface Endpoint {
  readonly action: Action
  /** The essential settings that the endpoint has. They are read only when the first of them is written. */
  settings?: readonly EssentialSetting[]
}

export const attachedSockets: SocketField<AttachedSocket> = new SocketField()
const version5Sockets = new WeakSet<AnyHandle>()

/** Records an endpoint that a socket has just been bound or connected to. */
export function recordEndpoint(
  { handle, socket, isAsync }: { handle: AnyHandle; socket: Pointer; isAsync?: boolean | undefined },
  action: Action,
  address: string,
): void {
  if (handle.destroyed) return
  if (!attachedSockets.has(socket)) onDestroy(handle, () => settleLateWarning(socket))
  cancelLateWarning(socket)

  const endpoints = attachedSockets.get(socket)?.endpoints ?? new Map<string, Endpoint>()
  endpoints.set(address, { action })
  attachedSockets.set(socket, {
    socket,
    endpoints,
    origin: isAsync ? 'class' : 'function',
    isVersion5: version5Sockets.has(handle),
    hasWarned: false,
    pendingWarning: null,
  })
}

/** Forgets an endpoint that a socket is about to be unbound or disconnected from. */
export function forgetEndpoint(socket: Pointer, address: string): void {
  if (attachedSockets.get(socket)?.endpoints.delete(address)) cancelLateWarning(socket)
}

/** Cancels the socket's pending warning, because its endpoints change. */
export function cancelLateWarning(socket: Pointer): void {
  const record = attachedSockets.get(socket)
  if (record) record.pendingWarning = null
}

/** Emits or cancels the pending warning of a socket that is being destroyed. */
function settleLateWarning(socket: Pointer): void {
  const record = attachedSockets.get(socket)
  // Defer the warning, because no listener may run in the middle of a cleanup
  if (record?.origin === 'function') record.pendingWarning?.({ isDeferred: true })
  cancelLateWarning(socket)
}

/** Records that a function such as `zsock.newPub` has attached the socket, before any option could be set. */
export function noteAttachedByConstructor(socket: Pointer): void {
  const record = attachedSockets.get(socket)
  if (record) record.origin = 'constructor'
}

/** Records that a socket belongs to `czmq/v5-compat`. */
export function noteVersion5(handle: AnyHandle): void {
  version5Sockets.add(handle)
}

/** Returns the remedy for a socket that a constructor has attached. */
export function adviseBareSocket(action: Action): string {
  return `Create the socket without an endpoint, set its options, and ${action} last`
}
