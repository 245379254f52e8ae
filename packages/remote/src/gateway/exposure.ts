import { AUTHENTICATOR } from '../services/authenticator.ts'
import { METRICS, type MethodMetrics } from '../services/metrics.ts'
import { NAMESERVER, type NameRecord } from '../services/nameserver-api.ts'

/** Gateways never expose these interfaces. Programs must call them directly. */
const HIDDEN_INTERFACES: readonly string[] = [NAMESERVER, AUTHENTICATOR]

/**
 * Decides which interfaces, instances and metrics a gateway exposes, based on the gateway's `names` option.
 */
export class Exposure {
  readonly #names: RegExp

  constructor(names: RegExp | undefined) {
    // With the flag g or y, `test` would resume at the previous match
    this.#names = names ? new RegExp(names.source, names.flags.replace(/[gy]/g, '')) : /^/
  }

  has(name: string): boolean {
    return this.#names.test(name) && !HIDDEN_INTERFACES.includes(name)
  }

  /**
   * Whether an instance has an exposed interface. The metrics interface counts only when it is the instance's
   * sole interface.
   */
  hasInstance({ interfaces }: NameRecord): boolean {
    const ownInterfaces = interfaces.filter((each) => each !== METRICS)
    return (ownInterfaces.length > 0 ? ownInterfaces : interfaces).some((each) => this.has(each))
  }

  /**
   * Returns the metrics of exposed interfaces. The entries for unknown methods and for objects passed by
   * reference name no interface. They are included only if all of the instance's interfaces are exposed.
   */
  filterMetrics({ interfaces }: NameRecord, methods: readonly MethodMetrics[]): MethodMetrics[] {
    const hasAll = interfaces.every((each) => each === METRICS || this.has(each))
    return methods.filter((each) => (each.method === '' ? hasAll : this.has(each.interface)))
  }
}
