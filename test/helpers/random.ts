/** The default seed of tests with random input, so that a failure is reproducible. Set `SEED` to try others. */
export const SEED: number = Number(process.env.SEED ?? 20_260_101)

/** A seeded pseudo-random generator (mulberry32): the same seed gives the same numbers. */
export class Random {
  #state: number

  constructor(seed: number) {
    this.#state = seed >>> 0
  }

  /** Returns an integer from 0 to 2^32 - 1. */
  next(): number {
    this.#state = (this.#state + 0x6d2b79f5) >>> 0
    let mixed = Math.imul(this.#state ^ (this.#state >>> 15), this.#state | 1)
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61)
    return (mixed ^ (mixed >>> 14)) >>> 0
  }

  /** Returns a number from 0 to less than 1, like `Math.random`. */
  fraction(): number {
    return this.next() / 2 ** 32
  }

  /** Returns an integer from 0 to `limit` - 1. */
  below(limit: number): number {
    return this.next() % limit
  }

  chance(percent: number): boolean {
    return this.below(100) < percent
  }

  pick<T>(...values: readonly [T, ...T[]]): T {
    return values[this.below(values.length)] ?? values[0]
  }

  bytes(size: number): Buffer {
    return Buffer.from(Array.from({ length: size }, () => this.next() & 255))
  }

  /** Returns an independent generator, so that the draws of one case do not affect other cases. */
  fork(): Random {
    return new Random(this.next())
  }
}
