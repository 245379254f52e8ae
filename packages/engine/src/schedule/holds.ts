/** While a hold exists, its engine gets no new tasks, so the engine's answers to `install` stay true. */
export interface Hold {
  /** Resolves when all earlier holds on the engine have ended. */
  readonly turn: Promise<void>
  release(): void
}

/** The holds on one engine. */
export class Holds {
  count = 0
  #last: Promise<void> = Promise.resolve()
  readonly #onRelease: () => void

  constructor(onRelease: () => void) {
    this.#onRelease = onRelease
  }

  add(): Hold {
    const turn = this.#last
    const released = Promise.withResolvers<void>()
    this.#last = turn.then(() => released.promise)
    this.count++

    const release = () => {
      this.count--
      released.resolve()
      this.#onRelease()
    }
    return { turn, release }
  }
}
