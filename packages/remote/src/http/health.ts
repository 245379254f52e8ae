import type { Context } from '../client/context.ts'
import { call } from '../client/proxy.ts'
import { PROBE_TIMEOUT_MS } from './probe.ts'

/**
 * How long a result is cached. `/health` needs no key, so without a cache anyone could use it to overload the
 * nameservers.
 */
const CACHE_MS = 500

/** Checks whether the gateway can reach a nameserver. */
export class HealthCheck {
  readonly #context: Context
  #result: Promise<boolean> = Promise.resolve(false)
  #cachedUntil = 0

  constructor(context: Context) {
    this.#context = context
  }

  /** Resolves to true as soon as one nameserver accepts the gateway's request. Never rejects. */
  check(): Promise<boolean> {
    if (performance.now() < this.#cachedUntil) return this.#result
    this.#cachedUntil = Number.POSITIVE_INFINITY
    this.#result = this.#probeNameservers().finally(() => {
      this.#cachedUntil = performance.now() + CACHE_MS
    })
    return this.#result
  }

  #probeNameservers(): Promise<boolean> {
    return new Promise((resolve) => {
      const probes = this.#context.tellAll(async (nameserver) => {
        await call(nameserver, { timeout: PROBE_TIMEOUT_MS, retries: 0 }).stat()
        resolve(true)
      })
      void probes.then(() => resolve(false))
    })
  }
}
