import type { Context } from '../client/context.ts'
import { call } from '../client/proxy.ts'
import { PROBE_TIMEOUT } from './probe.ts'

/**
 * Results are cached because `/health` needs no key, and its callers must not be able to overload the
 * nameservers.
 */
const FRESH = 500

/** Checks whether the gateway can reach a nameserver. */
export class Health {
  readonly #context: Context
  #result: Promise<boolean> = Promise.resolve(false)
  #until = 0

  constructor(context: Context) {
    this.#context = context
  }

  /** Resolves to true as soon as one nameserver accepts the gateway's request. Never rejects. */
  check(): Promise<boolean> {
    if (performance.now() < this.#until) return this.#result
    this.#until = Number.POSITIVE_INFINITY
    this.#result = this.#ask().finally(() => {
      this.#until = performance.now() + FRESH
    })
    return this.#result
  }

  #ask(): Promise<boolean> {
    return new Promise((resolve) => {
      const asked = this.#context.tellAll(async (nameserver) => {
        await call(nameserver, { timeout: PROBE_TIMEOUT, retries: 0 }).stat()
        resolve(true)
      })
      void asked.then(() => resolve(false))
    })
  }
}
