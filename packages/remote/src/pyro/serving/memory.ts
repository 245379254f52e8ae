import { Busy } from '../../common/errors.ts'

/**
 * The size up to which a message is small. Small calls need no share of the memory budget. It also limits a
 * handshake, and how much is read ahead during a call.
 */
export const SMALL_MESSAGE_BYTES = 64 * 1024

/**
 * Limits the total memory of large calls, from the arrival of their headers until their replies are written.
 */
export class MemoryBudget {
  readonly #maxBytes: number
  readonly #shares = new Map<object, number>()
  #usedBytes = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /**
   * Raises a connection's share to `bytes`, or returns an error. It always succeeds if no other connection
   * has a share.
   */
  reserve(owner: object, bytes: number): Busy | undefined {
    if (bytes <= SMALL_MESSAGE_BYTES) return undefined
    const own = this.#shares.get(owner) ?? 0
    if (bytes <= own) return undefined
    if (this.#usedBytes > own && this.#usedBytes - own + bytes > this.#maxBytes)
      return new Busy(
        `There is no memory for this call: large calls are limited to ${this.#maxBytes} bytes in total. Try again later`,
      )
    this.#shares.set(owner, bytes)
    this.#usedBytes += bytes - own
    return undefined
  }

  free(owner: object): void {
    this.#usedBytes -= this.#shares.get(owner) ?? 0
    this.#shares.delete(owner)
  }
}
