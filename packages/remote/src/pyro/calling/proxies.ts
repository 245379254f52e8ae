import { makeFunction, makeProxy } from '../../client/proxy.ts'
import { ConfigurationError } from '../../common/errors.ts'
import { outsideCalls } from '../../interface/call-context.ts'
import { NAMESERVER } from '../message.ts'
import { CALL_METHOD } from '../metadata.ts'
import { parseUri } from '../uri.ts'
import { createMalformedError, type ProxyImporter, type ProxyState } from '../values/builder.ts'
import { CallQueue, createClosedError } from './call-queue.ts'
import type { Connection } from './connection.ts'
import { type ConnectorOptions, connectTo, type Origin } from './connector.ts'
import { checkNotLoopback } from './dial.ts'
import { OpenQueues, type ProxyKind } from './open-queues.ts'
import { PyroRoute, type RouteOptions } from './route.ts'

export interface ProxyFactoryOptions extends ConnectorOptions, RouteOptions {
  readonly timeout?: number
  readonly connectTimeout?: number
  /** Returns the local object that was exported with this id. */
  readonly findExported: (id: string) => object | undefined
  /** The maximum number of idle connections. Each one occupies a thread of its daemon. */
  readonly maxIdle?: number
}

const DEFAULT_TIMEOUT_MS = 5000

/** Creates Pyro proxies, and manages their connections. */
export class ProxyFactory {
  readonly #options: ProxyFactoryOptions
  readonly #callOptions: { timeout: number }
  readonly #queues: OpenQueues
  /** The results of {@link stubFor}, by URI. */
  readonly #stubs = new Map<string, WeakRef<object>>()
  readonly #finalizers = new FinalizationRegistry<() => void>((forget) => forget())
  #isClosed = false

  constructor(options: ProxyFactoryOptions) {
    this.#options = options
    this.#queues = new OpenQueues(options.maxIdle)
    this.#callOptions = { timeout: options.timeout ?? DEFAULT_TIMEOUT_MS }
  }

  /** Creates a proxy for a URI that the user has given. */
  proxy(uri: string): object {
    if (this.#isClosed) throw new ConfigurationError('The Pyro client is closed')
    return makeProxy(this.#createRoute(uri, { isRemote: false, trusted: true }, 'created'), this.#callOptions)
  }

  /** Returns a function that turns the Pyro proxies that a peer sends into local values. */
  createImporter(origin: Origin): ProxyImporter {
    return (state) =>
      this.#findExported(state) ?? makeProxy(this.#createImportedRoute(state, origin), this.#callOptions)
  }

  /**
   * Returns the local stand-in (stub) for a Pyro proxy that Python passes to a service. The stub is a
   * function if the proxy's only method is `call`. The same URI yields the same stub, so that a service can
   * recognise a callback that Python passes again, for example to unsubscribe it.
   */
  stubFor(state: ProxyState, origin: Origin): object {
    const { uri, methods, attributes } = state
    const existingObject = this.#findExported(state) ?? this.#stubs.get(uri)?.deref()
    if (existingObject) return existingObject
    const route = this.#createImportedRoute(state, origin)
    const isFunction = methods.length === 1 && methods[0] === CALL_METHOD && attributes.length === 0
    const stub = isFunction ? makeFunction(route, this.#callOptions) : makeProxy(route, this.#callOptions)
    this.#stubs.set(uri, new WeakRef(stub))
    this.#removeWhenCollected(stub, uri)
    return stub
  }

  /**
   * Removes a stub's entry once the stub is garbage-collected. This is a separate method so that the cleanup
   * callback does not capture the variables of `stubFor`, which would keep the stub alive.
   */
  #removeWhenCollected(stub: object, uri: string): void {
    this.#finalizers.register(stub, () => this.#stubs.get(uri)?.deref() ?? this.#stubs.delete(uri))
  }

  #findExported({ uri }: ProxyState): object | undefined {
    const [, id] = /^PYRO:([^@]+)@/.exec(uri) ?? []
    return id === undefined ? undefined : this.#options.findExported(id)
  }

  #createImportedRoute({ uri, handshake }: ProxyState, origin: Origin): PyroRoute {
    try {
      if (origin.isRemote) checkNotLoopback(parseUri(uri).location ?? this.#options.nameserver)
      return this.#createRoute(uri, { ...origin, handshake }, 'received')
    } catch (error) {
      throw error instanceof ConfigurationError ? createMalformedError(error.message) : error
    }
  }

  #createRoute(text: string, origin: Origin, kind: ProxyKind): PyroRoute {
    const uri = parseUri(text)
    const { connectTimeout = DEFAULT_TIMEOUT_MS } = this.#options
    const connect = async (signal: AbortSignal): Promise<Connection> => {
      if (this.#isClosed && !this.#queues.has(queue)) throw createClosedError()
      this.#queues.add(queue, uri.object === NAMESERVER ? 'nameserver' : kind)
      const attempt = {
        ...this.#options,
        signal,
        createImporter: (each: Origin) => this.createImporter(each),
      }
      // Connect outside the current call, or the socket would keep that call's async context alive
      return outsideCalls(() =>
        this.#queues.connect((onDial) => connectTo(uri, origin, { ...attempt, onDial }), signal),
      )
    }

    const queue: CallQueue = new CallQueue({ label: text, connectTimeout, connect })
    const route = new PyroRoute(text, queue, this.#options)
    // Release the connection when the route is garbage-collected. The proxy may be collected earlier, while
    // its methods, its streams or proxies derived with `call()` still use the route
    this.#finalizers.register(route, () => this.#queues.release(queue))
    return route
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#queues.close()
  }
}
