/** A reader that runs until its socket is closed: an iteration, a stream, `consume` or `poll`. */
export interface ReceiveLoop {
  /** Call it once the socket is closed. Returns after a clean end, and throws if messages may be missing. */
  readonly finish: () => void
}

/**
 * How the input of a socket has ended: cleanly, or with a failure because messages may be missing. It is recorded once,
 * and every way of reading asks here. Without a record, the end is clean.
 */
export class Outcome implements ReceiveLoop {
  #isRecorded = false
  #failure: Error | null = null
  #hasLoop = false

  get isRecorded(): boolean {
    return this.#isRecorded
  }

  /** The error for the calls that wait at the close, or come later; null after a clean end. */
  get failure(): Error | null {
    return this.#failure
  }

  record(failure: Error | null): void {
    this.#isRecorded = true
    this.#failure = failure
  }

  beginLoop(): ReceiveLoop {
    this.#hasLoop = true
    return this
  }

  finish(): void {
    if (this.#failure) throw this.#failure
  }

  /** Whether the program has had a loop, which throws this error. */
  isThrownByLoop(error: unknown): boolean {
    return this.#hasLoop && error === this.#failure
  }
}
