/**
 * Delays the confirmations of one-way calls while the confirmed calls that still run hold too much data. That
 * slows down a caller that awaits each call. The calls themselves run at once, because an earlier call may be
 * waiting for a later one.
 */
export class OnewayPacer {
  readonly #maxBytes: number
  readonly #confirm: (id: number) => void
  /** The size of the running calls that are confirmed. */
  #confirmedBytes = 0
  /** The sizes of the other running calls, by id. */
  readonly #unconfirmed = new Map<number, number>()

  constructor(maxBytes: number, confirm: (id: number) => void) {
    this.#maxBytes = maxBytes
    this.#confirm = confirm
  }

  /** Whether a new call can be confirmed at once. */
  get hasRoom(): boolean {
    return this.#confirmedBytes <= this.#maxBytes
  }

  /** Counts a confirmed call until `result` settles. */
  addConfirmed(bytes: number, result: Promise<unknown> | undefined): void {
    if (!result) return
    this.#confirmedBytes += bytes
    const end = (): void => this.#free(bytes)
    result.then(end, end)
  }

  /** Confirms a call as soon as there is room, or it has ended. Without `result`, it has already ended. */
  confirmLater(id: number, bytes: number, result: Promise<unknown> = Promise.resolve()): void {
    this.#unconfirmed.set(id, bytes)
    const end = (): void => (this.#unconfirmed.delete(id) ? this.#confirm(id) : this.#free(bytes))
    result.then(end, end)
  }

  #free(freedBytes: number): void {
    this.#confirmedBytes -= freedBytes
    for (const [id, bytes] of this.#unconfirmed) {
      if (!this.hasRoom) return
      this.#unconfirmed.delete(id)
      this.#confirmedBytes += bytes
      this.#confirm(id)
    }
  }
}
