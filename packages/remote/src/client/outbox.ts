import { Timeout } from '../common/errors.ts'
import { isUnlimited, setLongTimeout } from '../common/timer.ts'
import { quoteReason, warnOfLostCast } from '../protocol/delivery-warning.ts'

/**
 * How long a closing context waits for the streams in the arguments of one-way calls, if the context has no
 * timeout. A limit is needed because a stream may never end.
 */
const UPLOAD_TIMEOUT_MS = 5000

/**
 * Tracks the one-way calls of a context whose delivery is not confirmed yet. Callers cannot await these
 * calls, so the context waits for them when it closes.
 */
export class Outbox {
  readonly #deliveries = new Set<Promise<void>>()
  /** The errors of calls that failed since the context began to close; null before that. */
  #failures: unknown[] | null = null
  #isDrained = false
  /** The `reject` functions of the promises that wait for streams to be delivered. */
  readonly #uploads = new Set<(error: Error) => void>()

  get isEmpty(): boolean {
    return this.#deliveries.size === 0
  }

  /** Adds a promise that resolves when a call has arrived. */
  add(delivery: Promise<unknown>): void {
    const settled: Promise<void> = delivery
      .catch((error: unknown) => this.#failures?.push(error))
      .then(() => void this.#deliveries.delete(settled))
    this.#deliveries.add(settled)
  }

  /**
   * Like {@link add}, but also emits a warning if the delivery fails, because the caller has no promise that
   * could reject. Returns `delivery`.
   */
  addCast(delivery: Promise<unknown>): Promise<unknown> {
    const isLate = this.#isDrained
    this.add(delivery)
    delivery.catch((error: unknown) => {
      // While `drain` is running, it reports the failures. Warn here only before and after that
      if (isLate || this.#failures === null) warnOfLostCast(this, error)
    })
    return delivery
  }

  /** Like {@link addCast}, for a stream in the arguments of a one-way call. */
  addUpload(delivery: Promise<void>): void {
    const limited = new Promise((resolve, reject) => {
      this.#uploads.add(reject)
      void delivery.then(resolve, reject).then(() => this.#uploads.delete(reject))
    })
    void this.addCast(limited)
  }

  #giveUpUploads(): void {
    for (const reject of this.#uploads)
      reject(new Timeout(`A stream did not end within ${UPLOAD_TIMEOUT_MS} ms`))
  }

  /**
   * Waits up to `timeout` milliseconds for all deliveries, and warns if calls may not have arrived. When the
   * outbox first becomes empty, `confirm` is called, and the deliveries that it adds are awaited too.
   */
  async drain(timeout: number, confirm: () => void): Promise<void> {
    const failures: unknown[] = []
    this.#failures = failures

    let timer: NodeJS.Timeout | undefined
    const expiry = new Promise<void>((resolve) => {
      timer = isUnlimited(timeout)
        ? setInterval(() => this.#giveUpUploads(), UPLOAD_TIMEOUT_MS)
        : setLongTimeout(timeout, resolve)
    })
    await Promise.race([
      this.#waitUntilEmpty()
        .then(confirm)
        .then(() => this.#waitUntilEmpty()),
      expiry,
    ])
    clearTimeout(timer)
    this.#isDrained = true

    if (failures.length === 0 && this.isEmpty) return
    const reason =
      failures.length > 0 ? quoteReason(failures[0]) : `they were not confirmed within ${timeout} ms`
    process.emitWarning(`A context was closed, and one-way calls may not have arrived: ${reason}`, {
      type: 'DeliveryWarning',
      code: 'CZMQ_REMOTE_UNCONFIRMED_AT_CLOSE',
    })
  }

  async #waitUntilEmpty(): Promise<void> {
    while (!this.isEmpty) await Promise.all(this.#deliveries)
  }
}
