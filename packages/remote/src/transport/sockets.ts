/**
 * Chooses between direct sockets and libzmq. Both speak ZeroMQ's protocol, so the two ends of a connection
 * need not make the same choice.
 */

import { setTimeout } from 'node:timers/promises'
import { context as sharedContext } from 'czmq'
import { type Endpoint, isAvailable, localEndpoints, remoteEndpoint, TICK } from 'czmq/direct'
import type {
  ClientSocket,
  ClientSocketEvents,
  ClientSocketOptions,
  ConnectAttempt,
} from './client-socket.ts'
import { checkUnsecured } from './curve.ts'
import { DirectClientSocket } from './direct/client.ts'
import { DirectServerSocket } from './direct/server.ts'
import { withFreePaths } from './ipc-path.ts'
import { LibzmqClientSocket } from './libzmq/client.ts'
import { LibzmqServerSocket } from './libzmq/server.ts'
import {
  listAllAddresses,
  type ServerSocket,
  type ServerSocketOptions,
  type Transport,
} from './server-socket.ts'

const MAX_INT32 = 2 ** 31 - 1
/**
 * The delays between attempts to bind a port that is in use. It may become free soon, because libzmq closes a
 * listener shortly after its socket was closed.
 */
const BIND_RETRY_DELAYS_MS = [2, 10, 40, 150]

type TransportCriteria = Pick<ClientSocketOptions, 'context' | 'heartbeat'>

const isOffOrAtLeast = (time: number, minimum: number): boolean => time === 0 || time >= minimum

/** Returns false if the program has configured something that only libzmq provides. */
function allowsDirect({ context, heartbeat }: TransportCriteria): boolean {
  if (context || sharedContext.ipv6 || sharedContext.maxMessageSize !== MAX_INT32) return false
  return (
    isOffOrAtLeast(heartbeat.interval, TICK) && isOffOrAtLeast(heartbeat.timeout, 3 * TICK) && isAvailable()
  )
}

function getDirectEndpoint(
  target: string,
  options: TransportCriteria & { key: string | undefined },
): Endpoint | null {
  const endpoint = options.key === undefined ? remoteEndpoint(target) : null
  return endpoint && allowsDirect(options) ? endpoint : null
}

/** Returns the transport that a client uses for an endpoint. */
export function transportTo(
  endpoint: string,
  options: TransportCriteria & { key: string | undefined },
): Transport {
  return getDirectEndpoint(endpoint, options) ? 'direct' : 'libzmq'
}

/** Creates a client's socket, without starting to connect. */
export function createClientSocket(
  attempt: ConnectAttempt,
  options: ClientSocketOptions,
  events: ClientSocketEvents,
): ClientSocket {
  const endpoint = getDirectEndpoint(attempt.target, options)
  return endpoint
    ? new DirectClientSocket({ target: attempt.target, isRetry: attempt.isRetry, endpoint }, options, events)
    : new LibzmqClientSocket(attempt, options, events)
}

/** Binds a daemon's socket. The options alone determine the transport. */
export async function bindServerSocket(options: ServerSocketOptions): Promise<ServerSocket> {
  const { addresses, certificate, legacyAddress } = options
  const allAddresses = listAllAddresses(options)
  if (certificate === undefined) checkUnsecured(allAddresses, options)
  const isPlain = certificate === undefined && legacyAddress === undefined
  const endpoints = isPlain && allowsDirect(options) ? localEndpoints(addresses) : null
  return withFreePaths(allAddresses, () =>
    endpoints ? bindDirectly(endpoints, options) : LibzmqServerSocket.listen(options),
  )
}

async function bindDirectly(
  endpoints: readonly Endpoint[],
  options: ServerSocketOptions,
): Promise<ServerSocket> {
  for (const pause of BIND_RETRY_DELAYS_MS) {
    try {
      return DirectServerSocket.listen(endpoints, options)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error
      await setTimeout(pause)
    }
  }
  return DirectServerSocket.listen(endpoints, options)
}
