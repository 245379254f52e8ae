/** The longest startup in milliseconds. A program that blocks never reports the end. */
const MAX_STARTUP_MS = 1000
const MAX_DEFERRED = 10_000

/**
 * The time between the opening of an agent and the end of that event loop iteration in the program, in which
 * it usually configures the agent. Clients that are retrying arrive at once, and a rejection would be final.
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
