/**
 * Returns the error for a search that has timed out, or null while a host may still provide engines.
 *
 * @param nameserverProblem the reason why no nameserver could be queried, or null if one responded
 */
type Explainer = (nameserverProblem: string | null) => Error | null

/** The wait for the first engines of a search. An `overdue` wait fails once it knows all the reasons. */
export class FirstJoin {
  #state: 'waiting' | 'overdue' | 'joined' = 'waiting'
  /** The outcome of the first query of the nameservers; null while it is pending. */
  #query: { readonly problem: string | null } | null = null
  readonly #outcome = Promise.withResolvers<void>()
  readonly #explain: Explainer

  constructor(explain: Explainer) {
    this.#explain = explain
  }

  get hasJoined(): boolean {
    return this.#state === 'joined'
  }

  /** Resolves when the first engines have joined, and rejects if none join in time. */
  async wait(timeoutMs: number): Promise<void> {
    const deadline = setTimeout(() => {
      this.#state = 'overdue'
      this.failIfOverdue()
    }, timeoutMs)
    await this.#outcome.promise.finally(() => clearTimeout(deadline))
  }

  noteQuery(problem: string | null): void {
    this.#query = { problem }
    this.failIfOverdue()
  }

  succeed(): void {
    this.#state = 'joined'
    this.#outcome.resolve()
  }

  fail(error: unknown): void {
    this.#outcome.reject(error)
  }

  failIfOverdue(): void {
    if (this.#state !== 'overdue' || this.#query === null) return
    const error = this.#explain(this.#query.problem)
    if (error !== null) this.fail(error)
  }
}
