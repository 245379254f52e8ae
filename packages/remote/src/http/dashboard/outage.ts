import type { DownSince } from './views.ts'

/** Tracks the time at which a peer stopped replying. */
export class Outage {
  #wasUp = false
  #start: { at: number; isExact: boolean } | null = null

  /**
   * Records the outcome of a poll. An outage lasts as long as `isUp` is false.
   *
   * @param polledAt - The `Date.now()` at which the request was sent.
   */
  record(isUp: boolean | null, polledAt: number): void {
    if (isUp === false) this.#start ??= { at: polledAt, isExact: this.#wasUp }
    else this.#start = null
    this.#wasUp = isUp === true
  }

  /** Records that polling has stopped. An outage that still lasts when it resumes keeps its start. */
  pause(): void {
    this.#wasUp = false
  }

  get since(): DownSince | null {
    return this.#start && { ...this.#start, seconds: Math.max(0, (Date.now() - this.#start.at) / 1000) }
  }
}
