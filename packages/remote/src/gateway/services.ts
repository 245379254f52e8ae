import type { Context } from '../client/context.ts'
import { call, getBinding, introspect } from '../client/proxy.ts'
import {
  AccessDenied,
  Busy,
  ConnectionLost,
  isUnreachable,
  Moved,
  ServiceNotAvailable,
  ServiceNotFound,
  SessionExpired,
  Timeout,
} from '../common/errors.ts'
import { isInterfaceName } from '../interface/expose.ts'
import type { Introspection } from '../interface/introspection.ts'
import { hashToken } from '../services/authenticator.ts'
import { ExpiringCache } from './expiring-cache.ts'
import { Exposure } from './exposure.ts'

/** The proxy and the description of an interface. */
export interface LocatedInterface {
  readonly proxy: object
  readonly about: Introspection
}

/** An interface, and the services that provide it. */
export interface ListedInterface {
  interface: string
  services: string[]
}

/** The instance and the token that a request specifies for a call. */
export interface CallTarget {
  /** The name of the instance to call. By default, any instance is used. */
  readonly service?: string | undefined
  readonly token?: string | undefined
}

/** The limits of the cache for interfaces that were found. */
const FOUND_CACHE_LIMITS = { maxSize: 10_000, ttlMs: 10_000 }
/** The limits of the cache for interfaces that no service provides. */
const MISSING_CACHE_LIMITS = { maxSize: 1000, ttlMs: 1000 }

/** The limits of the cache of session proxies. When it is full, the least recently used proxy is evicted. */
const SESSION_TABLE_LIMITS = { maxSize: 10_000, ttlMs: Number.POSITIVE_INFINITY }

const FALLBACK_LIMITS = { maxSize: 1000, ttlMs: 3_600_000 }

/** Finds and caches the interfaces that a gateway exposes. */
export class InterfaceLocator {
  readonly exposure: Exposure
  readonly #context: Context
  readonly #located = new ExpiringCache<LocatedInterface>(FOUND_CACHE_LIMITS)
  readonly #missing = new ExpiringCache<ServiceNotFound>(MISSING_CACHE_LIMITS)
  /**
   * The proxies of interfaces that keep session state. They are reused, because a new proxy might choose
   * another instance, which does not have that state.
   */
  readonly #sessionProxies = new ExpiringCache<object>(SESSION_TABLE_LIMITS)
  /** The latest proxy of each interface. It is used if no nameserver responds. */
  readonly #fallbackProxies = new ExpiringCache<object>(FALLBACK_LIMITS)
  /** Lookups in progress. Concurrent requests for the same interface share one. */
  readonly #pendingLookups = new Map<string, Promise<LocatedInterface>>()

  constructor(context: Context, names: RegExp | undefined) {
    this.#context = context
    this.exposure = new Exposure(names)
  }

  /** Whether callers of the gateway may use an interface. */
  isExposed(name: string): boolean {
    return this.exposure.has(name)
  }

  /** Lists all exposed interfaces. */
  async list(): Promise<ListedInterface[]> {
    const servicesByInterface = new Map<string, string[]>()
    for (const { service, interfaces } of await this.#context.list())
      for (const each of interfaces.filter((name) => this.isExposed(name))) {
        const services = servicesByInterface.get(each)
        if (services) services.push(service)
        else servicesByInterface.set(each, [service])
      }
    return [...servicesByInterface]
      .map(([name, services]) => ({ interface: name, services }))
      .sort(compareByInterface)
  }

  /**
   * Locates an interface, and fetches its description. The result is cached, and so is `ServiceNotFound`. The
   * description is first requested without the caller's token. If that is denied, it is requested with the
   * token, and cached for that token only.
   */
  async find(name: string, { service, token }: CallTarget = {}): Promise<LocatedInterface> {
    if (!isInterfaceName(name) || !this.isExposed(name))
      throw new ServiceNotFound('The gateway exposes no such interface')
    const cachedInterface =
      token === undefined ? undefined : this.#located.get(cacheKeyOf(name, { service, token }))
    if (cachedInterface) return cachedInterface
    try {
      return await this.#findCached(name, { service })
    } catch (error) {
      if (token === undefined || !(error instanceof AccessDenied)) throw error
      return this.#findCached(name, { service, token })
    }
  }

  async #findCached(name: string, target: CallTarget): Promise<LocatedInterface> {
    const id = cacheKeyOf(name, target)
    const cachedError = this.#missing.get(id)
    if (cachedError) throw cachedError
    const cachedInterface = this.#located.get(id)
    if (cachedInterface) return cachedInterface
    const lookup =
      this.#pendingLookups.get(id) ??
      this.#locate(name, target).finally(() => this.#pendingLookups.delete(id))
    this.#pendingLookups.set(id, lookup)
    return lookup
  }

  async #locate(name: string, target: CallTarget): Promise<LocatedInterface> {
    try {
      const located = await this.#describeInSession(name, target, await this.#findProxy(name, target))
      this.#located.set(cacheKeyOf(name, target), located)
      return located
    } catch (error) {
      if (error instanceof ServiceNotFound) this.#missing.set(cacheKeyOf(name, target), error)
      throw error
    }
  }

  async #findProxy(name: string, { service }: CallTarget): Promise<object> {
    const key = cacheKeyOf(name, { service })
    const proxy = await this.#context
      .locate(name, service === undefined ? {} : { service })
      .catch((error: unknown) => {
        if (!isUnreachable(error)) this.#fallbackProxies.delete(key)
        const fallback = this.#fallbackProxies.get(key)
        if (fallback === undefined) throw error
        return fallback
      })
    this.#fallbackProxies.set(key, proxy)
    return proxy
  }

  /**
   * Introspects an interface through its cached session proxy. Uses `newProxy` if no proxy is cached, or if
   * the cached proxy's service is lost.
   */
  async #describeInSession(name: string, target: CallTarget, newProxy: object): Promise<LocatedInterface> {
    const { service, token } = target
    const key = cacheKeyOf(name, { service })
    const proxy = this.#sessionProxies.get(key) ?? newProxy
    const keep = (): void => {
      if (getBinding(proxy).route.hasSession) this.#sessionProxies.set(key, proxy)
    }

    // Cache the proxy before introspecting, so that concurrent lookups with other tokens find it. `keep`
    // runs again afterwards, because `hasSession` may become true only once the proxy has connected
    keep()
    try {
      const about = await introspect(token === undefined ? proxy : call(proxy, { token }))
      keep()
      return { proxy, about }
    } catch (error) {
      const isServiceAlive = [AccessDenied, Busy, Timeout].some((each) => error instanceof each)
      if (!isServiceAlive && this.#sessionProxies.get(key) === proxy) this.#sessionProxies.delete(key)
      if (isServiceAlive || proxy === newProxy) throw error
      return this.#describeInSession(name, target, newProxy)
    }
  }

  /**
   * Evicts an interface from the cache if a call failed because its instance is unreachable, has restarted
   * or has withdrawn the interface.
   */
  evictIfUnreachable(name: string, target: CallTarget, error: unknown): void {
    if (![ServiceNotAvailable, ConnectionLost, SessionExpired, Moved].some((each) => error instanceof each))
      return
    this.#located.delete(cacheKeyOf(name, target))
    const key = cacheKeyOf(name, { service: target.service })
    this.#located.delete(key)
    if (error instanceof ServiceNotAvailable) this.#sessionProxies.delete(key)
  }
}

function cacheKeyOf(name: string, { service, token }: CallTarget): string {
  return JSON.stringify([name, service, token === undefined ? null : hashToken(token)])
}

function compareByInterface(one: ListedInterface, other: ListedInterface): number {
  return one.interface < other.interface ? -1 : 1
}
