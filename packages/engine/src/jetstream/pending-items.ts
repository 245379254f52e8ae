// The items of a batch that have no result yet. Submits their tasks, and reads their results from the stream.
//
// A reader also receives the records that workers send, as plain NATS messages. These only tell it when to
// look: the server may refuse a record, and a plain message may be lost. So a reader that makes no progress
// checks its oldest item every second. It checks all items if that reveals a change, after a reconnect, and
// every 30 seconds.

import { setTimeout as delay } from 'node:timers/promises'
import { isStartRecord, type TaskRecord, unpackRecord } from './payload.ts'
import type { Store } from './store.ts'
import { submitItem } from './submit.ts'
import type { Wait } from './waits.ts'

const PROBE_INTERVAL_MS = 1000
const PROBES_PER_FULL_CHECK = 30
/** The delays between attempts to read a result that was sent. A cluster stores it after replicating it. */
const READ_DELAYS_MS = [2, 10, 50, 250]
/**
 * The delay before confirming that an item has neither a task nor a result. A server that has just lost its
 * leadership may respond from an outdated copy of the stream.
 */
const MISSING_DELAY_MS = 1000

export type FinalRecord = Exclude<TaskRecord, { state: 'begun' }>

export interface ItemListener {
  /** @param record the item's result or failure; null if it has neither, and no task */
  onOutcome(index: number, record: FinalRecord | null, payload: Uint8Array | null): void
  /** Called with the size of each record. */
  onRecord(bytes: number): void
  /** Called when all items are checked, because the server may have lost data. */
  onFullCheck(): void
  onError(error: unknown): void
}

interface PendingItem {
  readonly batch: string
  readonly index: number
  /** The task's message; null if this program only reads results. */
  readonly payload: Uint8Array | null
  /** The sequence number of the task's message; 0 until it is known. */
  task: number
  /** Whether a worker has sent a result or failure that has not been read. */
  isAnnounced: boolean
  /** The last of the item's steps, which run one at a time. */
  step: Promise<void>
  stepCount: number
}

export class PendingItems {
  readonly #store: Store
  readonly #batch: string
  readonly #listener: ItemListener
  readonly #signal: AbortSignal
  readonly #items = new Map<number, PendingItem>()
  /** Whether the server may have records for this batch that this run has not seen. */
  #mayHaveRecords = false
  /** Whether an item was found without a task or result, so that others are likely to be missing, too. */
  #hasMissingItems = false
  #hasProgressed = false
  #probeCount = 0
  /** The size of the largest record that workers have sent since the last probe. */
  #sentBytes = 0
  #fullStreamWait: Wait | null = null

  /** @param signal ends all work */
  constructor(store: Store, batch: string, listener: ItemListener, signal: AbortSignal) {
    this.#store = store
    this.#batch = batch
    this.#listener = listener
    this.#signal = signal
  }

  get size(): number {
    return this.#items.size
  }

  async start(): Promise<void> {
    await this.#store.watch(this.#batch, (index, data) => this.#handleSent(index, data), this.#signal)
    if (await this.#store.hasRecords(this.#batch, this.#signal)) this.#mayHaveRecords = true
    this.#signal.throwIfAborted()
    const timer = setInterval(() => this.#probe(), PROBE_INTERVAL_MS)
    const removeListener = this.#store.connection.on('reconnect', () => this.#checkAll())
    const release = () => {
      clearInterval(timer)
      removeListener()
      this.#fullStreamWait?.end('abandoned')
    }
    this.#signal.addEventListener('abort', release, { once: true })
  }

  add(index: number, payload: Uint8Array | null): void {
    const item = { batch: this.#batch, index, payload, task: 0, isAnnounced: false, step: DONE, stepCount: 0 }
    this.#items.set(index, item)
    this.#schedule(item, this.#begin)
  }

  /** Resolves when the server has confirmed the tasks of all items so far. */
  async whenSubmitted(): Promise<void> {
    for (const { task, step } of [...this.#items.values()]) if (task === 0) await step
  }

  /** Stops tracking the items after an index. Returns the sequence numbers of their tasks. */
  removeAfter(index: number): number[] {
    const removed = [...this.#items.values()].filter((item) => item.index > index)
    for (const item of removed) this.#items.delete(item.index)
    return removed.map(({ task }) => task).filter((task) => task > 0)
  }

  #schedule(item: PendingItem, step: (item: PendingItem) => Promise<void>): void {
    item.stepCount++
    item.step = item.step.then(async () => {
      try {
        if (this.#isPending(item)) await step.call(this, item)
      } catch (error) {
        this.#listener.onError(error)
      }
      item.stepCount--
    })
  }

  #isPending(item: PendingItem): boolean {
    return this.#items.has(item.index) && !this.#signal.aborted
  }

  async #begin(item: PendingItem): Promise<void> {
    const record = this.#mayHaveRecords ? await this.#read(item) : null
    if (item.payload !== null) await this.#submit(item, item.payload, record)
    else if (record?.state === 'value') this.#settle(item, record)
    else if (record?.state === 'failed' || this.#hasMissingItems) await this.#check(item)
  }

  async #submit(item: PendingItem, payload: Uint8Array, record: TaskRecord | null): Promise<void> {
    if (!this.#isPending(item)) return
    const outcome = await submitItem(
      this.#store,
      { batch: item.batch, index: item.index, payload },
      record,
      this.#signal,
    )
    if (typeof outcome === 'number') item.task = outcome
    else this.#settle(item, outcome)
  }

  async #read(item: PendingItem): Promise<TaskRecord | null> {
    const stored = await this.#store.getRecord(item.batch, item.index, this.#signal)
    if (stored === null) return null
    this.#listener.onRecord(stored.data.length)
    return unpackRecord(stored.data)
  }

  #handleSent(index: number, data: Uint8Array): void {
    const item = this.#items.get(index)
    this.#sentBytes = Math.max(this.#sentBytes, data.length)
    // A record for an item that is not pending comes from another program or from an earlier run. From now
    // on, look for a stored record before submitting an item
    if (item === undefined) this.#mayHaveRecords = true
    else if (!item.isAnnounced && !isStartRecord(data)) {
      item.isAnnounced = true
      this.#schedule(item, this.#readAnnounced)
    }
  }

  async #readAnnounced(item: PendingItem): Promise<void> {
    for (const delayMs of READ_DELAYS_MS) {
      const record = await this.#read(item)
      const outcome = toOutcome(record, item.task)
      if (outcome !== null) return this.#settle(item, outcome)
      if (record?.state === 'failed' && item.payload === null) await this.#check(item)
      if (!this.#isPending(item)) return
      await delay(delayMs)
    }
  }

  /** Settles an item, unless it has a task in the queue. A task that is missing is submitted again if possible. */
  async #check(item: PendingItem, isConfirming = false): Promise<void> {
    // Read the task first, because it is removed only after its result is stored
    const task = await this.#store.getTask(item.batch, item.index, this.#signal)
    const record = await this.#read(item)
    // Without a task of its own, a reader accepts a failure unless a later task is in the queue
    const wanted = item.payload === null ? (task?.seq ?? record?.task) : item.task
    const outcome = toOutcome(record, wanted)
    if (outcome !== null) return this.#settle(item, outcome)
    if (item.payload !== null) {
      if (task?.seq !== item.task) await this.#submit(item, item.payload, record)
    } else if (task === null && isConfirming) {
      this.#hasMissingItems = true
      this.#settle(item, null)
    } else if (task === null) {
      await delay(MISSING_DELAY_MS)
      await this.#check(item, true)
    }
  }

  #settle(item: PendingItem, record: FinalRecord | null): void {
    if (!this.#isPending(item)) return
    this.#items.delete(item.index)
    this.#hasProgressed = true
    this.#fullStreamWait?.end('over')
    this.#fullStreamWait = null
    this.#listener.onOutcome(item.index, record, item.payload)
  }

  #probe(): void {
    const [hasProgressed, sentBytes] = [this.#hasProgressed, this.#sentBytes]
    this.#hasProgressed = false
    this.#sentBytes = 0
    if (++this.#probeCount % PROBES_PER_FULL_CHECK === 0) this.#checkAll()
    const [oldest] = this.#items.values()
    for (const item of this.#items.values())
      if (item.isAnnounced && item.stepCount === 0) this.#schedule(item, this.#check)
    if (hasProgressed || oldest === undefined) return
    if (sentBytes > 0) this.#checkRoom(sentBytes).catch((error) => this.#listener.onError(error))
    if (oldest.stepCount === 0) this.#schedule(oldest, this.#checkOldest)
  }

  async #checkOldest(item: PendingItem): Promise<void> {
    const { task } = item
    await this.#check(item)
    if (!this.#signal.aborted && (item.task !== task || !this.#items.has(item.index))) this.#checkAll()
  }

  /** Reports a full result stream. Only the workers, whose records it refuses, get an error from the server. */
  async #checkRoom(bytes: number): Promise<void> {
    if (!(await this.#store.isTooFullFor(this.#batch, bytes, this.#signal))) return
    this.#fullStreamWait ??= this.#store.connection.waits.begin()
    this.#fullStreamWait.report('NATS reports "maximum bytes exceeded"')
  }

  #checkAll(): void {
    this.#mayHaveRecords = true
    // One step may be running, and may have read the stream too early
    for (const item of this.#items.values()) if (item.stepCount < 2) this.#schedule(item, this.#check)
    this.#listener.onFullCheck()
  }
}

const DONE = Promise.resolve()

/** Returns the record if it ends an item with this task. A value does so whichever task produced it. */
function toOutcome(record: TaskRecord | null, task: number | undefined): FinalRecord | null {
  if (record === null || record.state === 'begun') return null
  return record.state === 'value' || record.task === task ? record : null
}
