// Runs a batch from the submitting side: submits items as results are read.
//
// Results arrive as plain NATS messages, which are lost if the connection drops. So after each reconnect, and
// every 30 seconds, the run fetches missing results and resubmits tasks that no longer exist.

import { setTimeout as delay } from 'node:timers/promises'
import type { ResultRun } from '../engines/results.ts'
import type { Origin } from '../schedule/errors.ts'
import { Pace } from '../schedule/progress.ts'
import { type Items, Source } from '../schedule/source.ts'
import { abortReason } from '../schedule/stop-reasons.ts'
import { errorOf } from './failure.ts'
import { DEFAULTS, type FetchOptions } from './options.ts'
import { checkSameItem, type TaskRecord, unpackRecord } from './payload.ts'
import { type ItemOutcome, Reading } from './reading.ts'
import type { Store } from './store.ts'
import { SUBMIT_AGAIN } from './submit.ts'

/** The interval between checks for lost result notifications and deleted tasks. */
const LOOK_AGAIN = 30_000
/** The memory limit for buffered items and results. */
const MOST_BYTES = 64_000_000
const FEW = 16

export interface BatchParts {
  store: Store
  /** The subject token for the batch's id. */
  batch: string
  items: Items
  options: FetchOptions
  /** Called before the run starts. */
  prepare(signal: AbortSignal): Promise<void>
  /** Encodes the task message for an item. Absent if the run only fetches results. */
  pack?(index: number, item: unknown): Uint8Array
  /** Returns whether the batch is older than `keep`, so that some of its results may have expired. */
  mayHaveExpired?(): boolean
  origin: Origin
}

/** An item that has no result yet. */
interface Pending {
  payload: Uint8Array | null
  /** The sequence number of the task's message; 0 until it is known. */
  task: number
  /** A failure that arrived before the task's sequence number was known. */
  failed: TaskRecord | null
}

export class BatchRun implements ResultRun {
  readonly #parts: BatchParts
  readonly #source: Source
  readonly #pace: Pace
  readonly #window: number
  readonly #reading: Reading
  readonly #pending = new Map<number, Pending>()
  readonly #end = new AbortController()
  /** The size of the largest message so far, in bytes. */
  #largest = 1
  #taken = 0
  #read = 0
  #isSettling = false
  #isReady = false
  /** Whether all items have been submitted and their count is stored. */
  #isConcluded = false
  #isConcluding = false
  #failure: { error: unknown } | null = null
  /** Whether the server may have results or tasks for this batch that this run has not seen. */
  #mayExist = false

  constructor(parts: BatchParts) {
    const { items, options } = parts
    this.#parts = parts
    this.#source = new Source(items, () => this.#fill())
    this.#pace = new Pace(options.progress, this.#source.total)
    this.#window = options.window ?? DEFAULTS.window
    this.#reading = new Reading(options.ordered !== false, () => this.take())
  }

  begin(isSettling: boolean): void {
    this.#isSettling = isSettling
    const { signal } = this.#parts.options
    if (signal?.aborted) {
      this.#fail(abortReason(signal))
      return
    }
    const abort = () => signal && this.#fail(abortReason(signal))
    signal?.addEventListener('abort', abort, { once: true, signal: this.#end.signal })
    this.#attempt(this.#start())
  }

  async #start(): Promise<void> {
    const { store, batch, prepare } = this.#parts
    const { signal } = this.#end
    await prepare(signal)
    const forget = await store.watch(batch, (index, data) => this.#arrived(index, data))
    const timer = setInterval(() => this.#lookAgain(), LOOK_AGAIN)
    const stop = store.connection.onReconnect(() => this.#lookAgain())
    const release = () => {
      forget()
      stop()
      clearInterval(timer)
    }
    if (signal.aborted) return release()
    signal.addEventListener('abort', release, { once: true })
    if (await store.hasRecords(batch, signal)) this.#mayExist = true
    this.#isReady = true
    this.#fill()
  }

  take(): ItemOutcome | undefined | null {
    if (this.#failure !== null) throw this.#failure.error
    const outcome = this.#reading.shift()
    if (outcome === undefined) return this.#isComplete() ? this.#complete() : undefined
    this.#read++
    // Refill in chunks, not after every result
    if (this.#room() >= (this.#taken - this.#read) / 4) queueMicrotask(() => this.#fill())
    return outcome
  }

  wait(): Promise<ItemOutcome | null> {
    return this.#reading.wait()
  }

  async cancel(reason?: unknown): Promise<void> {
    if (this.#end.signal.aborted) return
    const waiting = this.#waiting(() => true)
    this.#end.abort(reason)
    await Promise.all([this.#source.close(), this.#withdraw(waiting)])
    this.#reading.wake()
  }

  #isComplete(): boolean {
    return (
      this.#end.signal.aborted || (this.#isConcluded && this.#pending.size === 0 && this.#reading.isEmpty)
    )
  }

  #complete(): null {
    this.#pace.end()
    this.#end.abort()
    return null
  }

  /** Ends the run with an error that does not belong to a single item. */
  #fail(error: unknown): void {
    if (this.#failure !== null || this.#end.signal.aborted) return
    this.#failure = { error }
    this.cancel(error).catch(() => {})
    this.#reading.wake()
  }

  #attempt(work: Promise<void>): void {
    work.catch((error) => this.#fail(error))
  }

  #room(): number {
    const most = Math.min(this.#window, Math.ceil(MOST_BYTES / this.#largest))
    return most - (this.#taken - this.#read)
  }

  /**
   * Submits items until the window is full. Takes a few at a time, because their sizes are not known in
   * advance.
   */
  #fill(): void {
    if (!this.#isReady || this.#end.signal.aborted) return
    for (let room = this.#room(); room > 0; room = this.#room()) {
      const items = this.#source.take(Math.min(room, FEW))
      for (const item of items) this.#submit(this.#taken++, item)
      if (items.length === 0) break
    }
    if (this.#source.error !== null) this.#fail(this.#source.error.error)
    else if (this.#source.isEmpty && !this.#isConcluding) this.#attempt(this.#conclude())
  }

  async #conclude(): Promise<void> {
    this.#isConcluding = true
    const { store, batch, pack } = this.#parts
    if (pack !== undefined) await store.setCount(batch, this.#taken, this.#end.signal)
    this.#isConcluded = true
    this.#reading.wake()
  }

  #submit(index: number, item: unknown): void {
    try {
      const payload = this.#parts.pack?.(index, item) ?? null
      const pending = { payload, task: 0, failed: null }
      this.#largest = Math.max(this.#largest, payload?.byteLength ?? 0)
      this.#pending.set(index, pending)
      this.#attempt(this.#ask(index, pending))
    } catch (error) {
      this.#settle({ index, value: error, failed: true })
    }
  }

  /** Ensures that an item has either a result or a task. It is idempotent. */
  async #ask(index: number, pending: Pending): Promise<void> {
    const { store, batch } = this.#parts
    const { signal } = this.#end
    for (;;) {
      const stored = this.#mayExist ? await store.record(batch, index, signal) : null
      if (stored !== null) this.#resolve(index, unpackRecord(stored.data))
      else if (this.#parts.mayHaveExpired?.() && !(await store.isKnown(batch, index, signal)))
        this.#expired(index)
      if (pending.payload === null || !this.#pending.has(index)) return
      const task = await store.submit(batch, index, pending.payload, signal)
      if (task !== null) return this.#submitted(index, pending, task)
      this.#mayExist = true
      await delay(SUBMIT_AGAIN, undefined, { signal })
    }
  }

  #expired(index: number): void {
    const value = new Error(
      `The queue has no result for item ${index}: it was older than keep, or its task was withdrawn`,
    )
    if (this.#pending.has(index)) this.#settle({ index, value, failed: true })
  }

  #submitted(index: number, pending: Pending, task: number): void {
    pending.task = task
    if (pending.failed !== null) this.#resolve(index, pending.failed)
  }

  #arrived(index: number, data: Uint8Array): void {
    this.#largest = Math.max(this.#largest, data.byteLength)
    // A result for an item that is not pending comes from another program, or from a task of an earlier run
    if (this.#pending.has(index)) this.#resolve(index, unpackRecord(data))
    else this.#mayExist = true
  }

  #resolve(index: number, record: TaskRecord): void {
    const pending = this.#pending.get(index)
    if (pending === undefined || record.state === 'begun') return
    if (record.state === 'value') {
      try {
        if (pending.payload !== null) checkSameItem(index, pending.payload, record.item)
        this.#settle(outcomeOf(index, record.value))
      } catch (error) {
        this.#fail(error)
      }
      return
    }
    // Ignore a failure from an earlier run, because the item has been submitted again
    if (pending.payload !== null && record.task !== pending.task) pending.failed = record
    else this.#settle({ index, value: errorOf(record.failure, this.#parts.origin, index), failed: true })
  }

  #settle(outcome: ItemOutcome): void {
    this.#pending.delete(outcome.index)
    if (outcome.failed && !this.#isSettling) this.#endAfter(outcome.index)
    this.#pace.add(outcome.failed)
    this.#reading.add(outcome)
  }

  /**
   * Withdraws the items after a failed item. Its error ends the run once the earlier results have been read.
   */
  #endAfter(failed: number): void {
    this.#source.close().catch(() => {})
    this.#isConcluding = true
    const unwanted = [...this.#pending.keys()].filter((index) => index > failed)
    void this.#withdraw(this.#waiting((index) => index > failed))
    for (const index of unwanted) this.#pending.delete(index)
  }

  #waiting(isUnwanted: (index: number) => boolean): number[] {
    return [...this.#pending].flatMap(([index, { task }]) => (task > 0 && isUnwanted(index) ? [task] : []))
  }

  /**
   * Withdraws tasks on a best-effort basis. If the server is unreachable, they still run, and their results
   * are stored.
   */
  async #withdraw(tasks: readonly number[]): Promise<void> {
    if (this.#parts.pack === undefined || tasks.length === 0) return
    await this.#parts.store.withdraw(tasks, AbortSignal.timeout(DEFAULTS.timeout)).catch(() => {})
  }

  #lookAgain(): void {
    this.#mayExist = true
    for (const [index, pending] of this.#pending) this.#attempt(this.#ask(index, pending))
  }
}

/** Decodes a result. If JavaScript cannot represent it, only this item fails. */
function outcomeOf(index: number, decode: () => unknown): ItemOutcome {
  try {
    return { index, value: decode(), failed: false }
  } catch (error) {
    return { index, value: error, failed: true }
  }
}
