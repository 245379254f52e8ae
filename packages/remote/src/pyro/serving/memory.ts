import { Busy } from '../../common/errors.ts'

/** The size of a handshake, of what is read ahead while a call runs, and of a call that needs no share of the budget. */
export const SMALL = 64 * 1024

/** The bytes that the large calls of all connections may take, from their headers until their replies are written. */
export class MemoryBudget {
  readonly #most: number
  readonly #shares = new Map<object, number>()
  #used = 0

  constructor(most: number) {
    this.#most = most
  }

  /** Raises a connection's share to `bytes`, or returns the refusal. A call that is alone always fits. */
  take(owner: object, bytes: number): Busy | undefined {
    if (bytes <= SMALL) return undefined
    const own = this.#shares.get(owner) ?? 0
    if (bytes <= own) return undefined
    if (this.#used > own && this.#used - own + bytes > this.#most)
      return new Busy(
        `There is no memory for this call: all large calls may take ${this.#most} bytes. Try again later`,
      )
    this.#shares.set(owner, bytes)
    this.#used += bytes - own
    return undefined
  }

  free(owner: object): void {
    this.#used -= this.#shares.get(owner) ?? 0
    this.#shares.delete(owner)
  }
}
