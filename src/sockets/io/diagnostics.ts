// The channels of `node:diagnostics_channel` that sockets publish to. `SocketChannels` describes them for
// users.

import { type Channel, channel } from 'node:diagnostics_channel'
import type { CzmqError } from '../../common/errors.ts'

/** The fields that identify a socket in every trace. */
export interface SocketIdentity {
  readonly id: number
  readonly type: string
}

interface Address {
  readonly address: string
}

/** The other fields of each channel's traces. */
interface Payloads {
  create: Record<never, never>
  close: Record<never, never>
  bind: Address & { readonly endpoint: string }
  unbind: Address
  connect: Address
  disconnect: Address
  accept: Address
  connected: Address
  disconnected: Address
  send: { readonly message: readonly (Uint8Array | string)[] }
  receive: { readonly message: readonly Uint8Array[] }
  error: { readonly error: CzmqError }
}

/** The name of a channel without `czmq:socket:`. */
export type ChannelName = keyof Payloads

/** The fields of a channel's traces, except those that identify the socket. */
export type TraceDetails<Name extends ChannelName> = Payloads[Name]

/** The channels by name. Check `hasSubscribers`, which is very cheap, before building a trace. */
export const channels: Readonly<Record<ChannelName, Channel>> = {
  create: channel('czmq:socket:create'),
  close: channel('czmq:socket:close'),
  bind: channel('czmq:socket:bind'),
  unbind: channel('czmq:socket:unbind'),
  connect: channel('czmq:socket:connect'),
  disconnect: channel('czmq:socket:disconnect'),
  accept: channel('czmq:socket:accept'),
  connected: channel('czmq:socket:connected'),
  disconnected: channel('czmq:socket:disconnected'),
  send: channel('czmq:socket:send'),
  receive: channel('czmq:socket:receive'),
  error: channel('czmq:socket:error'),
}

let lastId = 0

/** Returns the id of the next socket. */
export function nextId(): number {
  lastId += 1
  return lastId
}
