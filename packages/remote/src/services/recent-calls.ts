// Counters alone cannot show when calls have failed, so a reader that was away could only guess a state.

/** The calls that ended within one second. `age` is the number of milliseconds since the last of them. */
export type CallSlot = [age: number, calls: number, failed: number]

/** The number of slots that a method keeps. */
export const MAX_CALL_SLOTS = 10

/** Counts the calls of a method in each of the last seconds in which it had any. */
export class RecentCalls {
  readonly #slots: { lastCallAt: number; calls: number; failed: number }[] = []

  add(calls: number, failed: number): void {
    if (calls === 0) return
    const now = Math.floor(performance.now())
    const slot = this.#slots.at(-1)
    if (slot && Math.floor(slot.lastCallAt / 1000) === Math.floor(now / 1000)) {
      slot.lastCallAt = now
      slot.calls += calls
      slot.failed += failed
      return
    }
    this.#slots.push({ lastCallAt: now, calls, failed })
    if (this.#slots.length > MAX_CALL_SLOTS) this.#slots.shift()
  }

  /** Returns the slots, oldest first. `now` is a value of `performance.now()`. */
  read(now: number): CallSlot[] {
    return this.#slots.map(({ lastCallAt, calls, failed }) => [Math.floor(now) - lastCallAt, calls, failed])
  }
}
