import { Moved } from '../common/errors.ts'

/** Tracks whether a daemon is shutting down, and aborts the registered controllers when that begins. */
export class Draining {
  /** The correlation ids of the calls that have closed the daemon. */
  readonly closing: Set<string> = new Set()
  #begun = false
  readonly #told = new Set<AbortController>()

  get begun(): boolean {
    return this.#begun
  }

  begin(): void {
    this.#begun = true
    for (const each of this.#told) this.tell(each)
    this.#told.clear()
  }

  /** Aborts the controller when the shutdown begins, unless {@link forget} is called before. */
  tell(controller: AbortController): void {
    if (this.#begun) controller.abort(new Moved('The daemon is shutting down'))
    else this.#told.add(controller)
  }

  forget(controller: AbortController): void {
    this.#told.delete(controller)
  }
}
