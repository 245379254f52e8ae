import type { DownSince } from './views.ts'

/** Remembers since when a peer has not replied. */
export class Outage {
  #wasUp = false
  #begin: { at: number; isExact: boolean } | null = null

  /** @param askedAt - When the request was sent, by `Date.now()`. */
  note(isUp: boolean | null, askedAt: number): void {
    if (isUp === false) this.#begin ??= { at: askedAt, isExact: this.#wasUp }
    else this.#begin = null
    this.#wasUp = isUp === true
  }

  get since(): DownSince | null {
    return this.#begin && { ...this.#begin, seconds: Math.max(0, (Date.now() - this.#begin.at) / 1000) }
  }
}
