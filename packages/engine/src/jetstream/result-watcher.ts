// Decides when a reader looks for results. The watcher has two modes:
//
// - Subscribing to the records that workers publish. This gives the shortest delay, but the reader
//   receives a copy of each record, without flow control.
// - Polling. This is used at the start, while results are large, and while the reader lags behind the
//   workers.

import { setTimeout as delay } from 'node:timers/promises'
import type { Subscription } from '@nats-io/transport-node'
import { parseSubject } from './names.ts'
import { STREAM_FULL } from './server-errors.ts'
import type { Store } from './store.ts'
import type { Wait } from './waits.ts'

/**
 * Messages above this size count as large. For a large message, it is cheaper to make extra requests than to
 * download the message twice.
 */
export const LARGE_MESSAGE_BYTES = 4096
/** How many small results must follow a large one before the reader subscribes again. */
const SMALL_RESULTS_AFTER_LARGE = 32
/**
 * The maximum number of pending items in a small `map()`. A `map()` normally subscribes to results only
 * after polling has found the first result. A small `map()` may subscribe at once, provided that the
 * last result read from this queue was small.
 */
export const MAX_SMALL_MAP_ITEMS = 8
/**
 * The reader unsubscribes once it has received more than this many bytes of records it does not need.
 */
const MAX_UNWANTED_BYTES = 64_000
/** The delay between polls is a fraction of the time since the last result, within these limits. */
const [POLL_FRACTION, MIN_POLL_MS, MAX_POLL_MS] = [1 / 8, 2, 250]
/**
 * A poll stops after `NEAR_LOOKAHEAD` consecutive items that have not started. Workers take tasks in
 * order, so later items are unlikely to have results. But if a dead worker holds the unstarted items,
 * later items can finish first. To find those, one poll in every `FAR_POLL_INTERVAL_MS` uses
 * `FAR_LOOKAHEAD` instead.
 */
const [NEAR_LOOKAHEAD, FAR_LOOKAHEAD, FAR_POLL_INTERVAL_MS] = [2, 128, 5000]

export interface ResultReader {
  isSmallMap(): boolean
  /**
   * Called with a record that a worker has published, but that the server may still refuse to store. Returns
   * whether the reader is waiting for that item.
   */
  onSent(index: number, data: Uint8Array): boolean
  /** Reads the records of the oldest pending items. Resolves to the number of running tasks found. */
  poll(lookahead: number): Promise<number>
}

export class ResultWatcher {
  readonly #store: Store
  readonly #batch: string
  readonly #reader: ResultReader
  readonly #signal: AbortSignal
  #subscription: Subscription | null = null
  #smallResultsNeeded = 1
  #lastResultTime = performance.now()
  /**
   * The size of the largest record that workers have published since the last result was read, or since
   * `checkRoom` reset this value.
   */
  #largestPublishedBytes = 0
  #isNearlyFull = false
  #isCheckingRoom = false
  #fullStreamWait: Wait | null = null

  constructor({ store, batch }: { store: Store; batch: string }, reader: ResultReader, signal: AbortSignal) {
    this.#store = store
    this.#batch = batch
    this.#reader = reader
    this.#signal = signal
  }

  get isListening(): boolean {
    return this.#subscription?.isClosed() === false
  }

  /** Watches until the signal is aborted. */
  async run(): Promise<void> {
    const signal = this.#signal
    const release = () => {
      this.#subscription?.unsubscribe()
      this.#fullStreamWait?.end('abandoned')
    }
    signal.addEventListener('abort', release, { once: true })
    for (let farPollTime = performance.now(); !signal.aborted; ) {
      const start = performance.now()
      const isFar = start - farPollTime > FAR_POLL_INTERVAL_MS
      if (isFar) farPollTime = start
      const running = await this.#reader.poll(isFar ? FAR_LOOKAHEAD : NEAR_LOOKAHEAD)
      const hasCaughtUp = this.#lastResultTime < start
      const needed =
        this.#smallResultsNeeded - Number(this.#store.hasSmallResults && this.#reader.isSmallMap())
      if (hasCaughtUp && (needed <= 0 || this.#isNearlyFull)) await this.#listen()
      // Each running task costs one request per poll, so the maximum delay grows with the number of such
      // tasks
      const delayMs = Math.min(
        MAX_POLL_MS + 10 * running,
        POLL_FRACTION * (performance.now() - this.#lastResultTime),
      )
      await delay(Math.max(MIN_POLL_MS, delayMs), undefined, { signal })
    }
  }

  /** Records that the reader has received an item's result. `bytes` is the result's size. */
  recordResult(bytes: number): void {
    this.#store.hasSmallResults = bytes <= LARGE_MESSAGE_BYTES
    this.#smallResultsNeeded =
      bytes > LARGE_MESSAGE_BYTES ? SMALL_RESULTS_AFTER_LARGE : this.#smallResultsNeeded - 1
    this.#lastResultTime = performance.now()
    this.#largestPublishedBytes = 0
    this.#fullStreamWait?.end('over')
    this.#fullStreamWait = null
  }

  /**
   * Subscribes to the batch's records. Resolves when the subscription ends, which happens after a large
   * record, or after too many records that the reader is not waiting for.
   */
  async #listen(): Promise<void> {
    const { connection, names } = this.#store
    if (connection.nats.isClosed()) await connection.throwClosed()
    this.#signal.throwIfAborted()
    this.#isNearlyFull = false
    let unwantedBytes = 0
    const subscription = connection.nats.subscribe(names.resultSubject(this.#batch, '*'), {
      callback: (error, message) => {
        if (error !== null) return
        const { subject, data } = message
        this.#largestPublishedBytes = Math.max(this.#largestPublishedBytes, data.length)
        if (!this.#reader.onSent(parseSubject(subject).index, data)) unwantedBytes += data.length
        if (data.length > LARGE_MESSAGE_BYTES || unwantedBytes > MAX_UNWANTED_BYTES)
          subscription.unsubscribe()
      },
    })
    this.#subscription = subscription
    await connection.retry(() => connection.nats.flush(), this.#signal)
    await this.#reader.poll(FAR_LOOKAHEAD)
    await subscription.closed
    this.#smallResultsNeeded = SMALL_RESULTS_AFTER_LARGE
  }

  /**
   * Checks whether the result stream is full, and reports it if so. The reader has to check this itself,
   * because only the workers get an error from the server.
   */
  async checkRoom(): Promise<void> {
    if (this.#isCheckingRoom) return
    this.#isCheckingRoom = true
    // Ignore errors here: if the server is failing, the reader's other requests report it
    const room = await this.#store.getRecordRoom(this.#batch).catch(() => Number.POSITIVE_INFINITY)
    const isFull = this.#largestPublishedBytes > 0 && this.#largestPublishedBytes >= room
    this.#isCheckingRoom = false
    this.#largestPublishedBytes = 0
    this.#isNearlyFull = room < this.#store.connection.maxPayloadBytes
    if (!isFull || this.#signal.aborted) return
    this.#fullStreamWait ??= this.#store.connection.waits.begin()
    this.#fullStreamWait.report(STREAM_FULL)
  }
}
