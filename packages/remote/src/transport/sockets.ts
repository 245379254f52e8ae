/** Chooses between direct sockets and libzmq. Both speak ZMTP, so each end chooses by itself. */

import { context as sharedContext } from 'czmq'
import type { ClientSocket, ClientSocketEvents, ClientSocketOptions } from './client-socket.ts'
import { checkUnsecured } from './curve.ts'
import { DirectClientSocket } from './direct/client.ts'
import { localEndpoints, remoteEndpoint } from './direct/endpoint.ts'
import { findReactor, type Reactor } from './direct/native.ts'
import { DirectServerSocket } from './direct/server.ts'
import { LibzmqClientSocket } from './libzmq/client.ts'
import { LibzmqServerSocket } from './libzmq/server.ts'
import type { ServerSocket, ServerSocketOptions } from './server-socket.ts'

const LARGEST_INT = 2 ** 31 - 1
/** Milliseconds between two ticks of the standby thread, which sends the heartbeats of direct sockets. */
const TICK = 50

const isOffOrAtLeast = (time: number, least: number): boolean => time === 0 || time >= least

/** Null if the program has configured something that only libzmq provides. */
function reactorFor({ context, heartbeat }: ClientSocketOptions | ServerSocketOptions): Reactor | null {
  if (context || sharedContext.ipv6 || sharedContext.maxMessageSize !== LARGEST_INT) return null
  const { interval, timeout } = heartbeat
  return isOffOrAtLeast(interval, TICK) && isOffOrAtLeast(timeout, 3 * TICK) ? findReactor() : null
}

/** A client's socket, which has not begun to connect. */
export function createClientSocket(options: ClientSocketOptions, events: ClientSocketEvents): ClientSocket {
  const endpoint = options.key === undefined ? remoteEndpoint(options.endpoint) : null
  const reactor = endpoint && reactorFor(options)
  return reactor
    ? new DirectClientSocket({ reactor, endpoint }, options, events)
    : new LibzmqClientSocket(options, events)
}

/** Binds a daemon's socket. If a direct socket cannot be bound, czmq tries: it waits for a port that libzmq is closing, and explains errors. */
export async function bindServerSocket(options: ServerSocketOptions): Promise<ServerSocket> {
  return bindDirectly(options) ?? LibzmqServerSocket.listen(options)
}

function bindDirectly(options: ServerSocketOptions): ServerSocket | null {
  const { addresses, certificate, legacyAddress } = options
  if (certificate !== undefined || legacyAddress !== undefined) return null
  checkUnsecured(addresses, options)
  const endpoints = localEndpoints(addresses)
  const reactor = endpoints && reactorFor(options)
  return reactor && DirectServerSocket.listen(reactor, endpoints, options)
}
