import { makeFunction, makeProxy } from '../../client/proxy.ts'
import { ConfigurationError } from '../../common/errors.ts'
import { outsideCalls } from '../../interface/call-context.ts'
import { CALL } from '../metadata.ts'
import { parseUri } from '../uri.ts'
import { type Importer, malformed, type ProxyState } from '../values/builder.ts'
import { CallQueue, closed } from './call-queue.ts'
import type { Connection } from './connection.ts'
import { type ConnectorOptions, connectTo, type Origin } from './connector.ts'
import { checkReach } from './dial.ts'
import { PyroRoute, type RouteOptions } from './route.ts'

export interface ProxiesOptions extends ConnectorOptions, RouteOptions {
  readonly timeout?: number
  readonly connectTimeout?: number
  /** The original for the id of an object that we have handed out. */
  readonly original: (id: string) => object | undefined
  /** How many connections stay open without a call. Each takes a thread of its daemon. */
  readonly mostIdle?: number
}

const TIMEOUT = 5000

/** Makes Pyro proxies, and ends their connections. */
export class Proxies {
  readonly #options: ProxiesOptions
  readonly #calls: { timeout: number }
  /** The queues that have connected, or try to; the oldest first. */
  readonly #active = new Set<CallQueue>()
  /** What {@link stubFor} has made. */
  readonly #stubs = new Map<string, WeakRef<object>>()
  readonly #collected = new FinalizationRegistry<() => void>((forget) => forget())
  #isClosed = false

  constructor(options: ProxiesOptions) {
    this.#options = options
    this.#calls = { timeout: options.timeout ?? TIMEOUT }
  }

  /** A proxy for a URI of the user. */
  proxy(uri: string): object {
    if (this.#isClosed) throw new ConfigurationError('The Pyro client is closed')
    return makeProxy(this.#route(uri, { isRemote: false, trusted: true }), this.#calls)
  }

  /** Makes proxies of those that a peer sends. */
  importerFor(origin: Origin): Importer {
    return (state) => this.#original(state) ?? makeProxy(this.#routeFor(state, origin), this.#calls)
  }

  /**
   * What a service gets for a proxy of Python: a function if its only method is `call`. The same URI gives the same
   * stub, so that a service can find a listener that it has to remove.
   */
  stubFor(state: ProxyState, origin: Origin): object {
    const { uri, methods, attributes } = state
    const known = this.#original(state) ?? this.#stubs.get(uri)?.deref()
    if (known) return known
    const route = this.#routeFor(state, origin)
    const isFunction = methods.length === 1 && methods[0] === CALL && attributes.length === 0
    const stub = isFunction ? makeFunction(route, this.#calls) : makeProxy(route, this.#calls)
    this.#stubs.set(uri, new WeakRef(stub))
    this.#forgetWith(stub, uri)
    return stub
  }

  /** A method of its own, so that the callback does not keep the variables of its caller. */
  #forgetWith(stub: object, uri: string): void {
    this.#collected.register(stub, () => this.#stubs.get(uri)?.deref() ?? this.#stubs.delete(uri))
  }

  #original({ uri }: ProxyState): object | undefined {
    const [, id] = /^PYRO:([^@]+)@/.exec(uri) ?? []
    return id === undefined ? undefined : this.#options.original(id)
  }

  #routeFor({ uri, handshake }: ProxyState, origin: Origin): PyroRoute {
    try {
      if (origin.isRemote) checkReach(parseUri(uri).location ?? this.#options.nameserver)
      return this.#route(uri, { ...origin, handshake })
    } catch (error) {
      throw error instanceof ConfigurationError ? malformed(error.message) : error
    }
  }

  #route(text: string, origin: Origin): PyroRoute {
    const uri = parseUri(text)
    const { connectTimeout = TIMEOUT } = this.#options
    const connect = async (signal: AbortSignal): Promise<Connection> => {
      if (this.#isClosed && !this.#active.has(queue)) throw closed()
      this.#activate(queue)
      const attempt = { ...this.#options, signal, importerFor: (each: Origin) => this.importerFor(each) }
      // The socket would otherwise keep the context of the call in which it was opened
      return outsideCalls(() => connectTo(uri, origin, attempt))
    }
    const queue: CallQueue = new CallQueue({ label: text, connectTimeout, connect })
    const route = new PyroRoute(text, queue, this.#options)
    // Not the proxy: its methods, its streams and the results of `call` also use the route
    this.#collected.register(route, () => this.#deactivate(queue))
    return route
  }

  #activate(queue: CallQueue): void {
    const { mostIdle = Number.POSITIVE_INFINITY } = this.#options
    this.#active.delete(queue)
    for (const each of this.#active) {
      if (this.#active.size < mostIdle) break
      if (each.isIdle) this.#deactivate(each)
    }
    this.#active.add(queue)
  }

  #deactivate(queue: CallQueue): void {
    queue.release()
    if (queue.isIdle) this.#active.delete(queue)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all([...this.#active].map((each) => each.close()))
    this.#active.clear()
  }
}
