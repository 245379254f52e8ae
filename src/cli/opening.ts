import { Router, type Socket, Subscriber } from '../index.ts'
import { interruption } from './ending.ts'
import { note } from './output.ts'
import { Peers } from './peers.ts'
import { UsageError } from './problems.ts'
import { type SecurityOptions, secure } from './security.ts'
import { TYPES, type TypeName } from './socket-types.ts'
import type { Counted } from './tally.ts'

/** The options for a socket's endpoints, timeouts and settings. */
export interface EndpointOptions extends SecurityOptions {
  bind?: string[] | undefined
  connect?: string[] | undefined
  timeout?: number | undefined
  linger?: number | undefined
  identity?: string | undefined
  subscribe?: string[] | undefined
  ipv6?: boolean | undefined
  verbose?: boolean | undefined
}

/** A bound or connected socket, with the state of its peers. */
export interface Opened<S extends Socket = Socket> {
  socket: S
  peers: Peers
  /** Counts the messages that have been queued for sending. */
  sent: Counted
}

/** Creates a socket, and binds or connects it to the endpoints in the arguments and options. */
export async function opened(
  type: TypeName,
  marked: readonly string[],
  options: EndpointOptions,
): Promise<Opened> {
  const { binds, make } = TYPES[type]
  const places = placesOf(marked, options, binds)
  return open(make(), places, options)
}

/** The endpoints to bind and to connect. */
export interface Places {
  bind: string[]
  connect: string[]
}

/**
 * Sorts endpoints into those to bind and those to connect. Without `@` or `>`, the socket type decides, as in
 * CZMQ's `zsock_new_…`.
 */
export function placesOf(marked: readonly string[], options: EndpointOptions, binds: boolean): Places {
  const bound = marked.filter((each) => each.startsWith('@') || (binds && !each.startsWith('>')))
  const connected = marked.filter((each) => !bound.includes(each))
  const bare = (each: string) => each.replace(/^[@>]/, '')
  const places = {
    bind: [...(options.bind ?? []), ...bound.map(bare)],
    connect: [...(options.connect ?? []), ...connected.map(bare)],
  }
  if (places.bind.length + places.connect.length === 0)
    throw new UsageError('no endpoint was given: add one, such as tcp://127.0.0.1:5555')
  return places
}

/** Configures, binds and connects a socket. Closes it on failure. */
export async function open<S extends Socket>(
  socket: S,
  places: Places,
  options: EndpointOptions,
): Promise<Opened<S>> {
  try {
    const isOnly = places.bind.length === 0 && places.connect.length === 1
    const peers = new Peers(socket, { isOnly, verbose: options.verbose ?? false })
    await prepare(socket, options)
    for (const each of places.bind) await bind(socket, each, options)
    for (const each of places.connect) socket.connect(each)
    return { socket, peers, sent: { messages: 0, bytes: 0 } }
  } catch (error) {
    abandon(socket)
    throw error
  }
}

async function prepare(socket: Socket, options: EndpointOptions): Promise<void> {
  // A subscriber must not linger: it would wait for a publisher to accept its subscriptions
  socket.linger = 'send' in socket ? (options.linger ?? options.timeout ?? -1) : 0
  if (options.ipv6) socket.ipv6 = true
  if (options.identity !== undefined) name(socket, options.identity)
  if (options.subscribe && !(socket instanceof Subscriber))
    throw new UsageError('--subscribe needs the socket type sub')
  if (socket instanceof Subscriber) socket.subscribe(...(options.subscribe ?? ['']))
  // Fail on an unroutable message instead of dropping it silently
  if (socket instanceof Router) socket.mandatory = true
  await secure(socket, options)
  interruption.addEventListener('abort', () => abandon(socket), { once: true })
}

function name(socket: Socket, identity: string): void {
  if (!('routingId' in socket))
    throw new UsageError('--identity needs the socket type dealer, router, req or rep')
  Object.assign(socket, { routingId: identity })
}

/** Binds, and prints the actual endpoint if it differs, for example because the system chose the port. */
async function bind(socket: Socket, endpoint: string, { verbose }: EndpointOptions): Promise<void> {
  const real = await socket.bind(endpoint)
  if (verbose || real !== endpoint) note(`bound to ${real}`)
}

/** Closes a socket and drops its unsent messages. */
export function abandon(socket: Socket): void {
  if (socket.closed) return
  socket.linger = 0
  socket.close()
}
