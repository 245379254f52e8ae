interface Reader<Outcome> {
  resolve(outcome: Outcome | null): void
  reject(reason: unknown): void
}

/** A FIFO queue of readers that wait for the next result. */
export class WaitingReaders<Outcome> {
  readonly #take: () => Outcome | undefined | null
  readonly #readers: Reader<Outcome>[] = []

  /**
   * Creates an empty list of readers.
   *
   * @param take returns the next result, undefined if it is not ready yet, or null after the last one
   */
  constructor(take: () => Outcome | undefined | null) {
    this.#take = take
  }

  add(): Promise<Outcome | null> {
    return new Promise((resolve, reject) => {
      this.#readers.push({ resolve, reject })
    })
  }

  /** Delivers any available results, or an error, to the waiting readers. */
  wake(): void {
    while (this.#readers.length > 0) {
      try {
        const outcome = this.#take()
        if (outcome === undefined) return
        this.#readers.shift()?.resolve(outcome)
      } catch (error) {
        this.#readers.shift()?.reject(error)
      }
    }
  }
}
