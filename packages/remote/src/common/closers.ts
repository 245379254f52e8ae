/** Something that a daemon does: a call, or a stream that one has answered. */
export interface Activity {
  /** That of the first call which it came of. */
  readonly correlationId: string
  /** Is settled when it has ended. */
  readonly over: Promise<unknown>
}

/**
 * Calls that wait for the end of the daemon that they run in. The daemon waits for them, so they wait only for everything else: not for each other,
 * and not for the calls that have made them, which have the same correlation id.
 */
export class Closers {
  readonly #ids: Set<string>
  readonly #activities: () => readonly Activity[]
  #waiting: (() => void)[] = []
  #isLate = false

  /** @param ids - Receives the correlation ids of these calls. */
  constructor(activities: () => readonly Activity[], ids: Set<string>) {
    this.#ids = ids
    this.#activities = activities
  }

  /** Whether a call runs that has an id, or came of one that has it. */
  runs(correlationId: string): boolean {
    return this.#activities().some((each) => each.correlationId === correlationId)
  }

  /** Resolves when everything has ended but what waits for that, or after {@link late}. */
  async wait(correlationId: string): Promise<void> {
    this.#ids.add(correlationId)
    this.#wake()
    for (;;) {
      const others = this.#activities().filter((each) => !this.#ids.has(each.correlationId))
      if (this.#isLate || others.length === 0) return
      const another = new Promise<void>((resolve) => this.#waiting.push(resolve))
      await Promise.race([another, Promise.allSettled(others.map((each) => each.over))])
    }
  }

  #wake(): void {
    for (const resolve of this.#waiting.splice(0)) resolve()
  }

  /** The others have had all the time that there is. Resolves when those that waited have ended. */
  async late(): Promise<void> {
    this.#isLate = true
    this.#wake()
    const closing = this.#activities().filter((each) => this.#ids.has(each.correlationId))
    await Promise.allSettled(closing.map((each) => each.over))
  }
}
