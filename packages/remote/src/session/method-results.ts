import type { ServedCall } from './served-call.ts'

/**
 * The results of a method that runs inside hooks, which may call it late or several times. If a hook delays or
 * replaces a result, its streams may never be sent, so the call keeps them for cleanup. A result that the hooks
 * return unchanged needs no cleanup, because it is encoded at once.
 */
export class MethodResults {
  /** The method's latest result, or its value if it is a promise that has resolved. */
  latest: unknown
  readonly #served: ServedCall
  #hooks: { state: 'running'; results: unknown[] } | { state: 'returned'; outcome: unknown } = {
    state: 'running',
    results: [],
  }

  constructor(served: ServedCall) {
    this.#served = served
  }

  /** Whether the hooks have returned or thrown, so that a further call of the method is a deferred one. */
  get haveHooksReturned(): boolean {
    return this.#hooks.state === 'returned'
  }

  add(result: unknown): void {
    this.latest = result
    // Wait only for native promises. Other thenables, such as query builders, may run again for each `then`.
    // Subscribe before the hooks do, so that a stream is reserved before a hook takes it over
    if (result instanceof Promise)
      result.then(
        (value) => this.#addResolved(result, value),
        () => undefined,
      )
    else if (this.#hooks.state === 'running') this.#hooks.results.push(result)
    else this.#served.keepResult(result)
  }

  #addResolved(promise: Promise<unknown>, value: unknown): void {
    this.latest = value
    const isOutcome = this.#hooks.state === 'returned' && this.#hooks.outcome === promise
    if (!isOutcome) this.#served.keepResult(value)
  }

  /** Records what the hooks have returned, and keeps all other results. */
  endHooks(outcome: unknown): void {
    const results = this.#hooks.state === 'running' ? this.#hooks.results : []
    this.#hooks = { state: 'returned', outcome }
    for (const each of results) if (each !== outcome) this.#served.keepResult(each)
  }
}
