import { Queue } from '../../sockets/io/queue.ts'
import {
  checkWaitOptions,
  closedError,
  closedWhileWaitingError,
  timeoutError,
  Waiter,
  type WaitOptions,
} from '../../sockets/io/waiting.ts'
import type { ReceivedBeacon } from '../../zbeacon/index.ts'

/**
 * The maximum number of queued announcements. Further ones are dropped, because beacons repeat them anyway.
 */
const MAX_QUEUED_ANNOUNCEMENTS = 1000

/** Queues received announcements and pending `receive` calls. */
export class Inbox {
  readonly #beacons = new Queue<ReceivedBeacon>()
  readonly #waiters = new Queue<Waiter<ReceivedBeacon>>()
  readonly #onChange: (waiting: boolean) => void
  #failure: Error | null = null

  /** @param onChange - Called with whether any `receive` calls are pending. */
  constructor(onChange: (waiting: boolean) => void) {
    this.#onChange = onChange
  }

  get waiting(): boolean {
    return this.#waiters.size > 0
  }

  put(beacon: ReceivedBeacon): void {
    const waiter = this.#waiters.shift()
    if (!waiter) {
      if (this.#beacons.size < MAX_QUEUED_ANNOUNCEMENTS) this.#beacons.push(beacon)
      return
    }
    waiter.resolve(beacon)
    this.#onChange(this.waiting)
  }

  /** Returns the next queued announcement, or null. */
  take(): ReceivedBeacon | null {
    if (this.#failure) throw this.#failure
    return this.#beacons.shift() ?? null
  }

  /** Resolves to the next announcement. */
  async receive(options?: WaitOptions): Promise<ReceivedBeacon> {
    const timeout = checkWaitOptions(options, -1)
    const beacon = this.take()
    if (beacon) return beacon
    if (timeout === 0) throw timeoutError()
    const waiter = new Waiter<ReceivedBeacon>()
    this.#waiters.push(waiter)
    waiter.armTimeoutAndSignal(timeout, options?.signal, () => {
      this.#waiters.remove(waiter)
      this.#onChange(this.waiting)
    })
    this.#onChange(true)
    return waiter.promise
  }

  /** Closes the inbox. Pending and later calls fail with `failure`, or by default with a "closed" error. */
  end(failure?: Error): void {
    if (this.#failure) return
    this.#failure = failure ?? closedError()
    this.#beacons.drain()
    for (const each of this.#waiters.drain()) each.reject(failure ?? closedWhileWaitingError())
    this.#onChange(false)
  }
}
