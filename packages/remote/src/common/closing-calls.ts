/** A running call, or a stream that a call has returned. */
export interface Activity {
  /** The correlation id of the call that caused it. */
  readonly correlationId: string
  /** Settles when the activity has ended. */
  readonly ended: Promise<unknown>
}

/**
 * The calls that await `close()` of the daemon that they run in. The daemon waits for these calls in turn, so
 * `close()` must resolve for them early to avoid a deadlock. It resolves when only the closing calls and
 * their callers are still running. The callers are recognised by having the same correlation id.
 */
export class ClosingCalls {
  readonly #ids: Set<string>
  readonly #activities: () => readonly Activity[]
  #wakeCallbacks: (() => void)[] = []
  #isGraceOver = false

  /** @param ids - The set to which the correlation ids of the closing calls are added. */
  constructor(activities: () => readonly Activity[], ids: Set<string>) {
    this.#ids = ids
    this.#activities = activities
  }

  /** Whether an activity with this correlation id is running. */
  isRunning(correlationId: string): boolean {
    return this.#activities().some((each) => each.correlationId === correlationId)
  }

  /** Resolves when all activities have ended except the closing calls, or after {@link expireGrace}. */
  async waitForOthers(correlationId: string): Promise<void> {
    this.#ids.add(correlationId)
    this.#wake()
    for (;;) {
      const others = this.#activities().filter((each) => !this.#ids.has(each.correlationId))
      if (this.#isGraceOver || others.length === 0) return
      const another = new Promise<void>((resolve) => this.#wakeCallbacks.push(resolve))
      await Promise.race([another, Promise.allSettled(others.map((each) => each.ended))])
    }
  }

  #wake(): void {
    for (const resolve of this.#wakeCallbacks.splice(0)) resolve()
  }

  /** Stops the waiting when the grace period is over. Resolves when the closing calls have ended. */
  async expireGrace(): Promise<void> {
    this.#isGraceOver = true
    this.#wake()
    const closing = this.#activities().filter((each) => this.#ids.has(each.correlationId))
    await Promise.allSettled(closing.map((each) => each.ended))
  }
}
