import { Busy } from '../../common/errors.ts'

/**
 * The maximum size of a small message. Calls up to this size do not count against the memory budget. This is
 * also the limit for a handshake, and for the input that is buffered while a call runs.
 */
export const SMALL_MESSAGE_BYTES = 64 * 1024

/**
 * Limits the total memory of large calls. A call counts from the arrival of its header until its reply is
 * written.
 */
export class MemoryBudget {
  readonly #maxBytes: number
  readonly #shares = new Map<object, number>()
  #usedBytes = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /**
   * Raises a connection's reservation to `bytes`, or returns an error if that would exceed the budget. A
   * connection may exceed the budget if it is the only one with a reservation.
   */
  reserve(owner: object, bytes: number): Busy | undefined {
    if (bytes <= SMALL_MESSAGE_BYTES) return undefined
    const ownerBytes = this.#shares.get(owner) ?? 0
    if (bytes <= ownerBytes) return undefined
    if (this.#usedBytes > ownerBytes && this.#usedBytes - ownerBytes + bytes > this.#maxBytes)
      return new Busy(
        `There is no memory for this call: large calls are limited to ${this.#maxBytes} bytes in total. Try again later`,
      )
    this.#shares.set(owner, bytes)
    this.#usedBytes += bytes - ownerBytes
    return undefined
  }

  free(owner: object): void {
    this.#usedBytes -= this.#shares.get(owner) ?? 0
    this.#shares.delete(owner)
  }
}
