// Decides when a reader looks for results. The watcher has two modes:
//
// - Subscribing to the records that workers publish. This gives the shortest delay, but the reader
//   receives a copy of each record, without flow control.
// - Polling. This is used at the start, while results are large and frequent, and while the reader lags
//   behind the workers.

import { setTimeout as delay } from 'node:timers/promises'
import type { Subscription } from '@nats-io/transport-node'
import { updateEstimate } from './byte-budget.ts'
import { parseSubject } from './names.ts'
import { STREAM_FULL } from './server-errors.ts'
import type { Store } from './store.ts'
import type { Wait } from './waits.ts'

/**
 * Messages above this size count as large. For a large message, it is cheaper to make extra requests than to
 * download the message twice.
 */
export const LARGE_MESSAGE_BYTES = 4096
/** Large results are subscribed to as well, if they arrive at a rate below this. Any byte budget allows it. */
const MAX_COPIED_BYTES_PER_MS = 128
/** The number of recent results that make up the mean interval between results. */
const MEAN_RESULTS = 16
/** How many small results must follow a large one before the reader subscribes again. */
const SMALL_RESULTS_AFTER_LARGE = 32
/**
 * The maximum number of pending items in a small `map()`. A `map()` normally subscribes to results only
 * after polling has found the first result. A small `map()` may subscribe at once, provided that the
 * last result read from this queue was small.
 */
export const MAX_SMALL_MAP_ITEMS = 8
/**
 * The reader unsubscribes once it has received more than this many bytes of records it does not need,
 * or of large records that it has yet to read from the stream.
 */
const MAX_UNWANTED_BYTES = 64_000
/** The delay between polls is this fraction of the time since the last result, within the next two limits. */
const POLL_FRACTION = 1 / 8
const MIN_POLL_MS = 2
const MAX_POLL_MS = 250
/** Each running task costs one request per poll, and so adds this much to the longest delay. */
export const POLL_MS_PER_TASK = 10
/** The idle readers of a queue together poll about this often. */
const POLLS_PER_MS = 1
/**
 * A poll stops after `NEAR_LOOKAHEAD` consecutive items that have not started. Workers take tasks in
 * order, so later items are unlikely to have results. But if a dead worker holds the unstarted items,
 * later items can finish first. To find those, one poll in every `FAR_POLL_INTERVAL_MS` uses
 * `FAR_LOOKAHEAD` instead.
 */
export const NEAR_LOOKAHEAD = 2
const FAR_LOOKAHEAD = 128
const FAR_POLL_INTERVAL_MS = 5000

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
  /** The mean time between recent results. Each interval counts as at most `MAX_POLL_MS`. */
  #intervalMs = 0
  #expectedBytes = 0
  /** The size of the large records that the subscription has received, but that have not been read yet. */
  #unreadBytes = 0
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
    this.#store.pollerCount++
    const release = () => {
      this.#store.pollerCount--
      this.#subscription?.unsubscribe()
      this.#fullStreamWait?.end('abandoned')
    }
    signal.addEventListener('abort', release, { once: true })

    for (let farPollTime = performance.now(); !signal.aborted;) {
      const start = performance.now()
      const isFar = start - farPollTime > FAR_POLL_INTERVAL_MS
      if (isFar) farPollTime = start
      const running = await this.#reader.poll(isFar ? FAR_LOOKAHEAD : NEAR_LOOKAHEAD)

      const hasCaughtUp = this.#lastResultTime < start
      const needed =
        this.#smallResultsNeeded - Number(this.#store.hasSmallResults && this.#reader.isSmallMap())
      const isAffordable =
        this.#expectedBytes > LARGE_MESSAGE_BYTES && this.#expectedBytes <= this.#affordableBytes
      if (hasCaughtUp && (needed <= 0 || isAffordable || this.#isNearlyFull)) await this.#listen()

      await delay(this.#getPollDelay(running), undefined, { signal })
    }
  }

  /** The size up to which the link has room for a copy of each result, at their current frequency. */
  get #affordableBytes(): number {
    return MAX_COPIED_BYTES_PER_MS * this.#intervalMs
  }

  #getPollDelay(running: number): number {
    const idleMs = performance.now() - this.#lastResultTime
    // With many running tasks, the interval between results is only a small fraction of a task's duration
    const intervalMs = this.#intervalMs * Math.min(1, POLL_FRACTION * running)
    const ownMs = Math.min(MAX_POLL_MS + POLL_MS_PER_TASK * running, POLL_FRACTION * idleMs)
    const sharedMs = Math.min(this.#store.pollerCount / POLLS_PER_MS, idleMs)
    return Math.max(MIN_POLL_MS, intervalMs, ownMs, sharedMs)
  }

  /** Records that the reader has received an item's result. `bytes` is the result's size. */
  recordResult(bytes: number): void {
    this.#store.hasSmallResults = bytes <= LARGE_MESSAGE_BYTES
    this.#smallResultsNeeded =
      bytes > LARGE_MESSAGE_BYTES ? SMALL_RESULTS_AFTER_LARGE : this.#smallResultsNeeded - 1
    const now = performance.now()
    this.#intervalMs += (Math.min(now - this.#lastResultTime, MAX_POLL_MS) - this.#intervalMs) / MEAN_RESULTS
    this.#expectedBytes = updateEstimate(this.#expectedBytes, bytes)
    this.#unreadBytes = Math.max(0, this.#unreadBytes - bytes)
    this.#lastResultTime = now
    this.#largestPublishedBytes = 0
    this.#fullStreamWait?.end('over')
    this.#fullStreamWait = null
  }

  /**
   * Subscribes to the batch's records. Resolves when the subscription ends, which happens once the copies
   * take too much of the link, or after too many records that the reader is not waiting for.
   */
  async #listen(): Promise<void> {
    const { connection, names } = this.#store
    if (connection.nats.isClosed()) await connection.throwClosed()
    this.#signal.throwIfAborted()

    this.#isNearlyFull = false
    this.#unreadBytes = 0
    let unwantedBytes = 0
    const subscription = connection.nats.subscribe(names.resultSubject(this.#batch, '*'), {
      callback: (error, message) => {
        if (error !== null) return
        const { subject, data } = message
        this.#largestPublishedBytes = Math.max(this.#largestPublishedBytes, data.length)
        if (!this.#reader.onSent(parseSubject(subject).index, data)) unwantedBytes += data.length
        else if (data.length > LARGE_MESSAGE_BYTES) this.#unreadBytes += data.length

        // The factor keeps the watcher from changing its mode at each small change of the rate
        const maxBytes = Math.max(LARGE_MESSAGE_BYTES, 2 * this.#affordableBytes)
        if (data.length > maxBytes || unwantedBytes + this.#unreadBytes > MAX_UNWANTED_BYTES)
          subscription.unsubscribe()
      },
    })
    this.#subscription = subscription

    await connection.retry(() => connection.nats.flush(), this.#signal)
    await this.#reader.poll(FAR_LOOKAHEAD)

    // This watcher does not count as a poller until the subscription ends
    this.#store.pollerCount--
    await subscription.closed
    this.#store.pollerCount++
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
