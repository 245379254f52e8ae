import type { Context } from '../client/context.ts'
import { call, introspect } from '../client/proxy.ts'
import {
  AccessDenied,
  ConnectionLost,
  ServiceNotAvailable,
  ServiceNotFound,
  SessionExpired,
} from '../common/errors.ts'
import { isInterfaceName } from '../interface/expose.ts'
import type { Introspection } from '../interface/introspection.ts'
import { digest } from '../services/authenticator.ts'
import { Exposure } from './exposure.ts'
import { Recent } from './recent.ts'

/** The proxy and the description of an interface. */
export interface Located {
  readonly proxy: object
  readonly about: Introspection
}

/** An interface, and the services that provide it. */
export interface ListedInterface {
  interface: string
  services: string[]
}

/** The instance and the token that a request specifies for a call. */
export interface Choice {
  /** The name of the instance to call. By default, any instance is used. */
  readonly service?: string | undefined
  readonly token?: string | undefined
}

/** The limits of the caches for interfaces that were found, and for those that no service provides. */
const [FOUND, MISSING] = [
  { most: 10_000, time: 10_000 },
  { most: 1000, time: 1000 },
]

/** Finds and caches the interfaces that a gateway exposes. */
export class Services {
  readonly exposure: Exposure
  readonly #context: Context
  readonly #located = new Recent<Located>(FOUND)
  readonly #missing = new Recent<ServiceNotFound>(MISSING)
  /** Lookups in progress. Concurrent requests for the same interface share one. */
  readonly #looking = new Map<string, Promise<Located>>()

  constructor(context: Context, names: RegExp | undefined) {
    this.#context = context
    this.exposure = new Exposure(names)
  }

  /** Whether callers of the gateway may use an interface. */
  shows(name: string): boolean {
    return this.exposure.has(name)
  }

  /** Lists all exposed interfaces. */
  async list(): Promise<ListedInterface[]> {
    const listed = new Map<string, string[]>()
    for (const { service, interfaces } of await this.#context.list())
      for (const each of interfaces.filter((name) => this.shows(name))) {
        const services = listed.get(each)
        if (services) services.push(service)
        else listed.set(each, [service])
      }
    return [...listed].map(([name, services]) => ({ interface: name, services })).sort(byName)
  }

  /**
   * Locates an interface. Both successful and failed lookups are cached. A description that requires a token
   * is cached for that token only.
   */
  async find(name: string, { service, token }: Choice = {}): Promise<Located> {
    if (!isInterfaceName(name) || !this.shows(name))
      throw new ServiceNotFound('There is no such interface here')
    const known = token === undefined ? undefined : this.#located.get(idOf(name, { service, token }))
    if (known) return known
    try {
      return await this.#find(name, { service })
    } catch (error) {
      if (token === undefined || !(error instanceof AccessDenied)) throw error
      return this.#find(name, { service, token })
    }
  }

  async #find(name: string, choice: Choice): Promise<Located> {
    const id = idOf(name, choice)
    const missing = this.#missing.get(id)
    if (missing) throw missing
    const known = this.#located.get(id)
    if (known) return known
    const looking = this.#looking.get(id) ?? this.#look(name, choice).finally(() => this.#looking.delete(id))
    this.#looking.set(id, looking)
    return looking
  }

  async #look(name: string, choice: Choice): Promise<Located> {
    const { service, token } = choice
    try {
      const proxy = await this.#context.locate(name, service === undefined ? {} : { service })
      const located = { proxy, about: await introspect(token === undefined ? proxy : call(proxy, { token })) }
      this.#located.set(idOf(name, choice), located)
      return located
    } catch (error) {
      if (error instanceof ServiceNotFound) this.#missing.set(idOf(name, choice), error)
      throw error
    }
  }

  /**
   * Evicts an interface from the cache if a call failed because its instance is unreachable or has restarted.
   */
  failed(name: string, choice: Choice, error: unknown): void {
    if (![ServiceNotAvailable, ConnectionLost, SessionExpired].some((each) => error instanceof each)) return
    this.#located.delete(idOf(name, choice))
    this.#located.delete(idOf(name, { service: choice.service }))
  }
}

function idOf(name: string, { service, token }: Choice): string {
  return JSON.stringify([name, service, token === undefined ? null : digest(token)])
}

function byName(one: ListedInterface, other: ListedInterface): number {
  return one.interface < other.interface ? -1 : 1
}
