import { Context, library, Pull, Router, type Socket, Subscriber } from '../index.ts'
import { interruption } from './ending.ts'
import { printNotice } from './output.ts'
import { Peers } from './peers.ts'
import { UsageError } from './problems.ts'
import { applySecurity, type SecurityOptions } from './security.ts'
import { isPublisher, SOCKET_TYPES, type TypeName } from './socket-types.ts'
import type { Totals } from './tally.ts'

/** The options for a socket's endpoints, timeouts and settings. */
export interface EndpointOptions extends SecurityOptions {
  bind?: string[] | undefined
  connect?: string[] | undefined
  timeout?: number | undefined
  linger?: number | undefined
  identity?: string | undefined
  subscribe?: string[] | undefined
  senders?: number | undefined
  ipv6?: boolean | undefined
  maxMessageSize?: number | undefined
  verbose?: boolean | undefined
  /** Whether the command sends its input through the socket. */
  sends?: boolean | undefined
}

/** A bound or connected socket, with the state of its peers. */
export interface OpenedSocket<S extends Socket = Socket> {
  socket: S
  peers: Peers
  /** Counts the messages that have been queued for sending. */
  sent: Totals
  /** How long to wait for unsent messages at the end, in milliseconds; -1 means no limit. */
  linger: number
}

/** Creates a socket, and binds or connects it to the endpoints in the arguments and options. */
export async function createSocket(
  type: TypeName,
  prefixedEndpoints: readonly string[],
  options: EndpointOptions,
): Promise<OpenedSocket> {
  const { binds, make } = SOCKET_TYPES[type]
  const endpoints = resolveEndpoints(prefixedEndpoints, options, binds)
  // Without the addon, a closed socket emits no events. So give a sender its own context: closing that
  // context waits until the socket's queue is empty
  const socket = options.sends && library.addon === null ? make({ context: new Context() }) : make()
  return setUpSocket(socket, endpoints, options)
}

/** The endpoints to bind and to connect. */
export interface Endpoints {
  bind: string[]
  connect: string[]
}

/**
 * Sorts endpoints into those to bind (prefix `@`) and those to connect (prefix `>`). An endpoint without a
 * prefix is bound if `binds` is true, which is the socket type's default, as in CZMQ's `zsock_new_…`.
 */
export function resolveEndpoints(
  prefixedEndpoints: readonly string[],
  options: EndpointOptions,
  binds: boolean,
): Endpoints {
  const bound = prefixedEndpoints.filter((each) => each.startsWith('@') || (binds && !each.startsWith('>')))
  const connected = prefixedEndpoints.filter((each) => !bound.includes(each))
  const stripPrefix = (each: string) => each.replace(/^[@>]/, '')
  const endpoints = {
    bind: [...(options.bind ?? []), ...bound.map(stripPrefix)],
    connect: [...(options.connect ?? []), ...connected.map(stripPrefix)],
  }
  if (endpoints.bind.length + endpoints.connect.length === 0)
    throw new UsageError('no endpoint was given: add one, such as tcp://127.0.0.1:5555')
  return endpoints
}

/** Configures, binds and connects a socket. Closes it on failure. */
export async function setUpSocket<S extends Socket>(
  socket: S,
  endpoints: Endpoints,
  options: EndpointOptions,
): Promise<OpenedSocket<S>> {
  try {
    const sent = { messages: 0, bytes: 0 }
    const peers = new Peers(socket, {
      maxPeers: endpoints.bind.length === 0 ? endpoints.connect.length : Number.POSITIVE_INFINITY,
      sent: options.sends && !isPublisher(socket) ? sent : null,
      verbose: options.verbose ?? false,
    })
    await applyOptions(socket, options)
    for (const each of endpoints.bind) await bind(socket, each, options)
    for (const each of endpoints.connect) socket.connect(each)
    return { socket, peers, sent, linger: socket.linger }
  } catch (error) {
    closeImmediately(socket)
    throw error
  }
}

async function applyOptions(socket: Socket, options: EndpointOptions): Promise<void> {
  // A socket that cannot send gets no linger. Otherwise a subscriber would wait at exit for a publisher to
  // accept its subscriptions
  socket.linger = 'send' in socket ? (options.linger ?? options.timeout ?? -1) : 0
  if (options.ipv6) socket.ipv6 = true
  if (options.maxMessageSize !== undefined) socket.maxMessageSize = options.maxMessageSize
  if (options.identity !== undefined) setIdentity(socket, options.identity)
  if (options.subscribe && !(socket instanceof Subscriber))
    throw new UsageError('--subscribe needs the socket type sub')
  if (socket instanceof Subscriber) socket.subscribe(...(options.subscribe ?? ['']))
  if (options.senders !== undefined) expectSenders(socket, options.senders)
  // Fail on an unroutable message instead of dropping it silently
  if (socket instanceof Router) socket.mandatory = true
  await applySecurity(socket, options)
  interruption.addEventListener('abort', () => closeImmediately(socket), { once: true })
}

function expectSenders(socket: Socket, count: number): void {
  if (!(socket instanceof Pull)) throw new UsageError('--senders needs the socket type pull')
  socket.senders = count
}

function setIdentity(socket: Socket, identity: string): void {
  if (!('routingId' in socket))
    throw new UsageError('--identity needs the socket type dealer, router, req or rep')
  Object.assign(socket, { routingId: identity })
}

/** Binds, and prints the actual endpoint if it differs, for example because the system chose the port. */
async function bind(socket: Socket, endpoint: string, { verbose }: EndpointOptions): Promise<void> {
  const real = await socket.bind(endpoint)
  if (verbose || real !== endpoint) printNotice(`bound to ${real}`)
}

/** Closes a socket and drops its unsent messages. */
export function closeImmediately(socket: Socket): void {
  if (socket.closed) return
  socket.linger = 0
  socket.close()
}
