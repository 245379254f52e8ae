/**
 * The maximum duration of the startup in milliseconds. It is needed because a blocked program never reports
 * the end.
 */
const MAX_STARTUP_MS = 1000
const MAX_DEFERRED = 10_000

/**
 * The startup phase of an agent. It lasts until the program finishes the event loop iteration in which it
 * opened the agent, because programs usually configure the agent in that iteration. Requests that need
 * configuration are deferred until then: retrying clients arrive at once, and a rejection would be final.
 */
export class Startup {
  readonly #timer = setTimeout(() => this.end(), MAX_STARTUP_MS)
  #deferred: (() => void)[] | null = []

  get ended(): boolean {
    return this.#deferred === null
  }

  /** Runs `decide` at the end of the startup. Returns false if too many requests are waiting. */
  defer(decide: () => void): boolean {
    if (this.#deferred === null || this.#deferred.length >= MAX_DEFERRED) return false
    this.#deferred.push(decide)
    return true
  }

  /** Ends the startup. Further calls do nothing. */
  end(): void {
    const deferred = this.#deferred ?? []
    this.#deferred = null
    clearTimeout(this.#timer)
    for (const decide of deferred) decide()
  }
}
