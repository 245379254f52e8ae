import { BoundedMap } from '../../packages/shared/src/bounded-map.ts'
import { clientNetworkOf } from '../common/ip.ts'

/** The maximum number of client networks that are tracked. */
const MAX_NETWORKS = 10_000

interface Bucket {
  tokens: number
  /** The time of the last refill, in milliseconds. */
  refilledAt: number
}

/**
 * A token bucket rate limiter for each client network. The rate is in requests per second, and is also the
 * burst size.
 */
export class RateLimit {
  readonly #rate: number
  readonly #buckets = new BoundedMap<string, Bucket>(MAX_NETWORKS)

  constructor(rate: number) {
    this.#rate = rate
  }

  /** Takes a token for a request. Returns false if the limit is exceeded. */
  tryAcquire(address: string, now: number): boolean {
    if (this.#rate === Number.POSITIVE_INFINITY) return true
    const network = clientNetworkOf(address)
    const bucket = this.#buckets.get(network) ?? { tokens: this.#rate, refilledAt: now }
    bucket.tokens = Math.min(this.#rate, bucket.tokens + ((now - bucket.refilledAt) / 1000) * this.#rate)
    bucket.refilledAt = now
    this.#buckets.set(network, bucket)
    if (bucket.tokens < 1) return false
    bucket.tokens--
    return true
  }
}
