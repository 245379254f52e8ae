import { AUTHENTICATOR } from '../services/authenticator.ts'
import { METRICS, type MethodMetrics } from '../services/metrics.ts'
import { NAMESERVER, type NameRecord } from '../services/nameserver-api.ts'

/** Interfaces for programs that call them directly. */
const HIDDEN: readonly string[] = [NAMESERVER, AUTHENTICATOR]

/** Which interfaces, instances and metrics a gateway exposes, according to its option `names`. */
export class Exposure {
  readonly #names: RegExp

  constructor(names: RegExp | undefined) {
    // With g or y a RegExp begins where it has found something before
    this.#names = names ? new RegExp(names.source, names.flags.replace(/[gy]/g, '')) : /^/
  }

  has(name: string): boolean {
    return this.#names.test(name) && !HIDDEN.includes(name)
  }

  /** Whether an instance has an exposed interface. Its metrics count only if it has nothing else. */
  hasInstance({ interfaces }: NameRecord): boolean {
    const own = interfaces.filter((each) => each !== METRICS)
    return (own.length > 0 ? own : interfaces).some((each) => this.has(each))
  }

  /** The metrics of exposed interfaces. Calls of unknown methods and of objects could belong to any interface. */
  metricsOf({ interfaces }: NameRecord, methods: readonly MethodMetrics[]): MethodMetrics[] {
    const hasAll = interfaces.every((each) => each === METRICS || this.has(each))
    return methods.filter((each) => (each.method === '' ? hasAll : this.has(each.interface)))
  }
}
