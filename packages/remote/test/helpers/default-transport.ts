// Plain loopback on Linux uses direct sockets, but every encrypted deployment uses libzmq. So the suite
// `remote-libzmq` runs the tests again with REMOTE_TRANSPORT=libzmq, which child programs inherit.

import { context } from 'czmq'

export const isLibzmqForced: boolean = process.env.REMOTE_TRANSPORT === 'libzmq'

/** The largest `maxMessageSize` that is not the default. */
const MAX_MESSAGE_BYTES = 2 ** 31 - 2

/**
 * Applies REMOTE_TRANSPORT to all daemons, nameservers and clients of this process, including those that a test
 * creates without fixtures. They avoid direct sockets if czmq's default context has its own `maxMessageSize`.
 */
export function applyDefaultTransport(): void {
  if (isLibzmqForced) context.maxMessageSize = MAX_MESSAGE_BYTES
}
