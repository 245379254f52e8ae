// Runs a batch in the program that submits it. More items are submitted as the program reads results.
//
// Results arrive as plain NATS messages, which are lost if the connection drops. So after each reconnect, and
// every 30 seconds, the run fetches missing results and resubmits tasks that no longer exist.

import { setTimeout as delay } from 'node:timers/promises'
import type { ResultRun } from '../engines/results.ts'
import type { CallOrigin } from '../schedule/errors.ts'
import { ProgressMeter } from '../schedule/progress.ts'
import { ItemSource, type Items } from '../schedule/source.ts'
import { getAbortReason } from '../schedule/stop-reasons.ts'
import { toError } from './failure.ts'
import { DEFAULTS, type FetchOptions } from './options.ts'
import { type ItemOutcome, OutcomeBuffer } from './outcome-buffer.ts'
import { checkSameItem, type TaskRecord, unpackRecord } from './payload.ts'
import type { Store } from './store.ts'
import { RESUBMIT_DELAY_MS } from './submit.ts'

/** The interval between checks for lost result notifications and deleted tasks. */
const RECHECK_INTERVAL_MS = 30_000
/** The memory limit for buffered items and results. */
const MAX_BUFFERED_BYTES = 64_000_000
const ITEMS_PER_TAKE = 16

export interface BatchRunOptions {
  store: Store
  /** The batch's id, encoded for use in a NATS subject. */
  batch: string
  items: Items
  options: FetchOptions
  /** Called before the run starts. */
  prepare(signal: AbortSignal): Promise<void>
  /** Encodes the task message for an item. Absent if the run only fetches results. */
  pack?(index: number, item: unknown): Uint8Array
  /** Returns whether the batch is older than `keep`, so that some of its results may have expired. */
  mayHaveExpired?(): boolean
  origin: CallOrigin
}

/** An item that has no result yet. */
interface PendingItem {
  payload: Uint8Array | null
  /** The sequence number of the task's message; 0 until it is known. */
  task: number
  /** A failure that arrived before the task's sequence number was known. */
  failed: TaskRecord | null
}

export class BatchRun implements ResultRun {
  readonly #settings: BatchRunOptions
  readonly #source: ItemSource
  readonly #progress: ProgressMeter
  readonly #window: number
  readonly #outcomes: OutcomeBuffer
  readonly #pendingItems = new Map<number, PendingItem>()
  readonly #endController = new AbortController()
  /** The size of the largest message so far, in bytes. */
  #largestMessageBytes = 1
  #takenCount = 0
  #readCount = 0
  #isSettling = false
  #isReady = false
  /** Whether all items have been submitted and their count is stored. */
  #isCountStored = false
  #isSubmissionOver = false
  #failure: { error: unknown } | null = null
  /** Whether the server may have results or tasks for this batch that this run has not seen. */
  #mayHaveRecords = false

  constructor(parts: BatchRunOptions) {
    const { items, options } = parts
    this.#settings = parts
    this.#source = new ItemSource(items, () => this.#fill())
    this.#progress = new ProgressMeter(options.progress, this.#source.total)
    this.#window = options.window ?? DEFAULTS.window
    this.#outcomes = new OutcomeBuffer(options.ordered !== false, () => this.take())
  }

  begin(isSettling: boolean): void {
    this.#isSettling = isSettling
    const { signal } = this.#settings.options
    if (signal?.aborted) {
      this.#fail(getAbortReason(signal))
      return
    }
    const abort = () => signal && this.#fail(getAbortReason(signal))
    signal?.addEventListener('abort', abort, { once: true, signal: this.#endController.signal })
    this.#failOnRejection(this.#start())
  }

  async #start(): Promise<void> {
    const { store, batch, prepare } = this.#settings
    const { signal } = this.#endController
    await prepare(signal)
    const unwatch = await store.watch(batch, (index, data) => this.#handleRecord(index, data))
    const timer = setInterval(() => this.#recheck(), RECHECK_INTERVAL_MS)
    const stop = store.connection.onReconnect(() => this.#recheck())
    const release = () => {
      unwatch()
      stop()
      clearInterval(timer)
    }
    if (signal.aborted) return release()
    signal.addEventListener('abort', release, { once: true })
    if (await store.hasRecords(batch, signal)) this.#mayHaveRecords = true
    this.#isReady = true
    this.#fill()
  }

  take(): ItemOutcome | undefined | null {
    if (this.#failure !== null) throw this.#failure.error
    const outcome = this.#outcomes.shift()
    if (outcome === undefined) return this.#isComplete() ? this.#complete() : undefined
    this.#readCount++
    // Refill in chunks, not after every result
    if (this.#getRoom() >= (this.#takenCount - this.#readCount) / 4) queueMicrotask(() => this.#fill())
    return outcome
  }

  wait(): Promise<ItemOutcome | null> {
    return this.#outcomes.wait()
  }

  async cancel(reason?: unknown): Promise<void> {
    if (this.#endController.signal.aborted) return
    const waiting = this.#findSubmittedTasks(() => true)
    this.#endController.abort(reason)
    await Promise.all([this.#source.close(), this.#withdraw(waiting)])
    this.#outcomes.wake()
  }

  #isComplete(): boolean {
    return (
      this.#endController.signal.aborted ||
      (this.#isCountStored && this.#pendingItems.size === 0 && this.#outcomes.isEmpty)
    )
  }

  #complete(): null {
    this.#progress.end()
    this.#endController.abort()
    return null
  }

  /** Ends the run with an error that does not belong to a single item. */
  #fail(error: unknown): void {
    if (this.#failure !== null || this.#endController.signal.aborted) return
    this.#failure = { error }
    this.cancel(error).catch(() => {})
    this.#outcomes.wake()
  }

  #failOnRejection(work: Promise<void>): void {
    work.catch((error) => this.#fail(error))
  }

  #getRoom(): number {
    const limit = Math.min(this.#window, Math.ceil(MAX_BUFFERED_BYTES / this.#largestMessageBytes))
    return limit - (this.#takenCount - this.#readCount)
  }

  /**
   * Submits items until the window is full. Takes a few at a time, because their sizes are not known in
   * advance.
   */
  #fill(): void {
    if (!this.#isReady || this.#endController.signal.aborted) return
    for (let room = this.#getRoom(); room > 0; room = this.#getRoom()) {
      const items = this.#source.take(Math.min(room, ITEMS_PER_TAKE), room)
      for (const item of items) this.#submit(this.#takenCount++, item)
      if (items.length === 0) break
    }
    if (this.#source.error !== null) this.#fail(this.#source.error.error)
    else if (this.#source.isEmpty && !this.#isSubmissionOver) this.#failOnRejection(this.#storeCount())
  }

  async #storeCount(): Promise<void> {
    this.#isSubmissionOver = true
    const { store, batch, pack } = this.#settings
    if (pack !== undefined) await store.setCount(batch, this.#takenCount, this.#endController.signal)
    this.#isCountStored = true
    this.#outcomes.wake()
  }

  #submit(index: number, item: unknown): void {
    try {
      const payload = this.#settings.pack?.(index, item) ?? null
      const pending = { payload, task: 0, failed: null }
      this.#largestMessageBytes = Math.max(this.#largestMessageBytes, payload?.byteLength ?? 0)
      this.#pendingItems.set(index, pending)
      this.#failOnRejection(this.#ensureTask(index, pending))
    } catch (error) {
      this.#settle({ index, value: error, failed: true })
    }
  }

  /** Ensures that an item has either a stored result or a queued task. It is safe to call repeatedly. */
  async #ensureTask(index: number, pending: PendingItem): Promise<void> {
    const { store, batch } = this.#settings
    const { signal } = this.#endController
    for (;;) {
      const stored = this.#mayHaveRecords ? await store.getRecord(batch, index, signal) : null
      if (stored !== null) this.#applyRecord(index, unpackRecord(stored.data))
      else if (this.#settings.mayHaveExpired?.() && !(await store.isKnown(batch, index, signal)))
        this.#failExpired(index)
      if (pending.payload === null || !this.#pendingItems.has(index)) return
      const task = await store.submit(batch, index, pending.payload, signal)
      if (task !== null) return this.#recordSubmission(index, pending, task)
      this.#mayHaveRecords = true
      await delay(RESUBMIT_DELAY_MS, undefined, { signal })
    }
  }

  #failExpired(index: number): void {
    const value = new Error(
      `The queue has no result for item ${index}: it has expired (see the keep option), or its task was withdrawn`,
    )
    if (this.#pendingItems.has(index)) this.#settle({ index, value, failed: true })
  }

  #recordSubmission(index: number, pending: PendingItem, task: number): void {
    pending.task = task
    if (pending.failed !== null) this.#applyRecord(index, pending.failed)
  }

  #handleRecord(index: number, data: Uint8Array): void {
    this.#largestMessageBytes = Math.max(this.#largestMessageBytes, data.byteLength)
    // A record for an item that is not pending comes from another program or from an earlier run. From now
    // on, look for a stored record before submitting an item
    if (this.#pendingItems.has(index)) this.#applyRecord(index, unpackRecord(data))
    else this.#mayHaveRecords = true
  }

  #applyRecord(index: number, record: TaskRecord): void {
    const pending = this.#pendingItems.get(index)
    if (pending === undefined || record.state === 'begun') return
    if (record.state === 'value') {
      try {
        if (pending.payload !== null) checkSameItem(index, pending.payload, record.item)
        this.#settle(decodeOutcome(index, record.value))
      } catch (error) {
        this.#fail(error)
      }
      return
    }
    // Hold back a failure of a different task. Either it is from an earlier run and must be ignored, or this
    // run's sequence number is not known yet and `#recordSubmission` checks it again
    if (pending.payload !== null && record.task !== pending.task) pending.failed = record
    else this.#settle({ index, value: toError(record.failure, this.#settings.origin, index), failed: true })
  }

  #settle(outcome: ItemOutcome): void {
    this.#pendingItems.delete(outcome.index)
    if (outcome.failed && !this.#isSettling) this.#withdrawAfter(outcome.index)
    this.#progress.add(outcome.failed)
    this.#outcomes.add(outcome)
  }

  /**
   * Withdraws the tasks of all items that follow a failed item. The failed item's error ends the run once the
   * earlier results have been read.
   */
  #withdrawAfter(failed: number): void {
    this.#source.close().catch(() => {})
    this.#isSubmissionOver = true
    const unwanted = [...this.#pendingItems.keys()].filter((index) => index > failed)
    void this.#withdraw(this.#findSubmittedTasks((index) => index > failed))
    for (const index of unwanted) this.#pendingItems.delete(index)
  }

  #findSubmittedTasks(isUnwanted: (index: number) => boolean): number[] {
    return [...this.#pendingItems].flatMap(([index, { task }]) =>
      task > 0 && isUnwanted(index) ? [task] : [],
    )
  }

  /**
   * Withdraws tasks on a best-effort basis. If the server is unreachable, they still run, and their results
   * are stored.
   */
  async #withdraw(tasks: readonly number[]): Promise<void> {
    if (this.#settings.pack === undefined || tasks.length === 0) return
    await this.#settings.store.withdraw(tasks, AbortSignal.timeout(DEFAULTS.timeout)).catch(() => {})
  }

  #recheck(): void {
    this.#mayHaveRecords = true
    for (const [index, pending] of this.#pendingItems) this.#failOnRejection(this.#ensureTask(index, pending))
  }
}

/** Decodes a result. If JavaScript cannot represent it, only this item fails. */
function decodeOutcome(index: number, decode: () => unknown): ItemOutcome {
  try {
    return { index, value: decode(), failed: false }
  } catch (error) {
    return { index, value: error, failed: true }
  }
}
