import type { DownSince } from './views.ts'

/** Tracks the time at which a peer stopped replying. */
export class Outage {
  #wasUp = false
  #begin: { at: number; isExact: boolean } | null = null

  /** @param polledAt - The `Date.now()` at which the request was sent. */
  note(isUp: boolean | null, askedAt: number): void {
    if (isUp === false) this.#begin ??= { at: askedAt, isExact: this.#wasUp }
    else this.#begin = null
    this.#wasUp = isUp === true
  }

  get since(): DownSince | null {
    return this.#begin && { ...this.#begin, seconds: Math.max(0, (Date.now() - this.#begin.at) / 1000) }
  }
}
