import type { Context } from '../client/context.ts'
import { call, introspect } from '../client/proxy.ts'
import { ConnectionLost, ServiceNotAvailable, ServiceNotFound, SessionExpired } from '../common/errors.ts'
import type { Introspection } from '../interface/introspection.ts'
import { AUTHENTICATOR } from '../services/authenticator.ts'
import { METRICS, type MethodMetrics } from '../services/metrics.ts'
import { NAMESERVER } from '../services/nameserver-api.ts'
import type { ServiceMetrics } from '../services/prometheus.ts'
import { Recent } from './recent.ts'

/** An interface that was located. */
export interface Located {
  readonly proxy: object
  readonly about: Introspection
}

/** An interface, and who provides it. */
export interface ListedInterface {
  interface: string
  services: string[]
}

/** So many interfaces are remembered for so many milliseconds: those that were found, and those that nobody provides. */
const [FOUND, MISSING] = [
  { most: 10_000, time: 10_000 },
  { most: 1000, time: 1000 },
]
const METRICS_TIMEOUT = 2000
/** What is for programs that speak to them directly. */
const HIDDEN: readonly string[] = [NAMESERVER, AUTHENTICATOR]

/** The interfaces that a gateway shows. */
export class Services {
  readonly #context: Context
  readonly #names: RegExp
  readonly #located = new Recent<Located>(FOUND)
  readonly #missing = new Recent<ServiceNotFound>(MISSING)
  /** Requests for the same interface wait for the same answer. */
  readonly #looking = new Map<string, Promise<Located>>()

  constructor(context: Context, names: RegExp | undefined) {
    this.#context = context
    // With g or y a RegExp begins where it has found something before
    this.#names = names ? new RegExp(names.source, names.flags.replace(/[gy]/g, '')) : /^/
  }

  /** Whether callers of the gateway may use an interface. */
  shows(name: string): boolean {
    return this.#names.test(name) && !HIDDEN.includes(name)
  }

  /** All interfaces that are shown. */
  async list(): Promise<ListedInterface[]> {
    const listed = new Map<string, string[]>()
    for (const { service, interfaces } of await this.#context.list())
      for (const each of interfaces) {
        if (this.shows(each)) listed.set(each, [...(listed.get(each) ?? []), service])
      }
    return [...listed].map(([name, services]) => ({ interface: name, services })).sort(byName)
  }

  /** An interface; what was found is used for a while, and what was not found is not looked for again at once. */
  async find(name: string): Promise<Located> {
    if (!this.shows(name)) throw new ServiceNotFound('There is no such interface here')
    const missing = this.#missing.get(name)
    if (missing) throw missing
    const known = this.#located.get(name)
    if (known) return known
    const looking = this.#looking.get(name) ?? this.#look(name)
    this.#looking.set(name, looking)
    return looking
  }

  async #look(name: string): Promise<Located> {
    try {
      const found = await this.#locate(name)
      this.#located.set(name, found)
      return found
    } catch (error) {
      if (error instanceof ServiceNotFound) this.#missing.set(name, error)
      throw error
    } finally {
      this.#looking.delete(name)
    }
  }

  async #locate(name: string): Promise<Located> {
    const proxy = await this.#context.locate(name)
    return { proxy, about: await introspect(proxy) }
  }

  /** A call has failed: who is not there any more is looked for again. */
  failed(name: string, error: unknown): void {
    const hasGone = [ServiceNotAvailable, ConnectionLost, SessionExpired].some(
      (each) => error instanceof each,
    )
    if (hasGone) this.#located.delete(name)
  }

  /** The metrics of all services that have some; those that do not answer in time are left out. */
  async metrics(): Promise<ServiceMetrics[]> {
    const records = await this.#context.list({ interface: METRICS })
    const read = records.map(async (record) => {
      const { service, key } = record
      const address = await this.#context.addressOf(record)
      const options = key === null ? {} : { key }
      const proxy = this.#context.connect<{ read(): MethodMetrics[] }>(address, METRICS, options)
      return { service, methods: await call(proxy, { timeout: METRICS_TIMEOUT, retries: 0 }).read() }
    })
    const settled = await Promise.allSettled(read)
    return settled.flatMap((each) => (each.status === 'fulfilled' ? [each.value as ServiceMetrics] : []))
  }
}

function byName(one: ListedInterface, other: ListedInterface): number {
  return one.interface < other.interface ? -1 : 1
}
