import type { Items } from '../schedule/source.ts'
import type { BatchWriter } from './batch-writer.ts'
import type { Store } from './store.ts'
import type { NewTask } from './task-writer.ts'

/** The maximum number of unconfirmed tasks. */
const MAX_UNCONFIRMED = 256
/**
 * A resumed submission holds back its tasks until it has compared its items with the stored results.
 * This is the maximum number of held tasks.
 */
const MAX_UNCHECKED = 10_000
/** The maximum total size of the held tasks. */
const MAX_UNCHECKED_BYTES = 64_000_000

export interface SubmissionOptions {
  store: Store
  /** The batch's id, encoded for use in a NATS subject. */
  batch: string
  writer: BatchWriter
  signal: AbortSignal
}

/** Submits a task for each item that has no result yet. */
export class Submission {
  readonly #options: SubmissionOptions
  readonly #failures: unknown[] = []
  #count = 0
  #unconfirmedCount = 0
  #unconfirmedBytes = 0
  #wake: () => void = () => {}
  #onIdle: () => void = () => {}

  constructor(options: SubmissionOptions) {
    this.#options = options
  }

  /** Submits the items, and resolves to their number once the server has confirmed all tasks. */
  async run(items: Items): Promise<number> {
    const { store, writer, signal } = this.#options
    await writer.start(signal)

    try {
      await this.#takeAll(items)
      while (this.#isUnfinished) await this.#nextConfirmation()
      if (this.#failures.length > 0) throw this.#failures[0]
      await writer.setCount(this.#count, signal)
      return this.#count
    } catch (error) {
      // Finish storing the tasks of the earlier items before throwing, because the caller may close the queue
      // as soon as it gets the error
      await store.connection.bestEffort(async (_, onProgress) => {
        while (this.#isUnfinished) await this.#nextConfirmation().then(onProgress)
      })
      const stopped = writer.stop(this.#count > 0 ? { count: this.#count, isStopped: true } : null)
      // A reader that starts before the stop is stored would wait for the submission to resume
      if (!signal.aborted && !this.#isUnfinished) await stopped
      throw error
    }
  }

  /** Calls a function once no task is being written. Writes can outlast a `run` that has failed. */
  whenIdle(callback: () => void): void {
    if (this.#unconfirmedCount === 0) callback()
    else this.#onIdle = callback
  }

  async #takeAll(items: Items): Promise<void> {
    const { batch, writer } = this.#options
    try {
      for await (const item of items) {
        const payload = writer.pack(this.#count, item)
        void this.#submit({ batch, index: this.#count++, payload })
        while (this.#isUnfinished && this.#isFull) await this.#nextConfirmation()
        if (this.#failures.length > 0) return
      }
    } finally {
      writer.check.hasSourceEnded = true
    }
  }

  /** Whether to wait for further confirmations. After a failed write, unconfirmed tasks are not awaited. */
  get #isUnfinished(): boolean {
    return this.#unconfirmedCount > 0 && this.#failures.length === 0
  }

  get #isFull(): boolean {
    const { store, writer } = this.#options
    if (!writer.isRegistered)
      return this.#unconfirmedCount >= MAX_UNCHECKED || this.#unconfirmedBytes >= MAX_UNCHECKED_BYTES
    return (
      this.#unconfirmedCount >= MAX_UNCONFIRMED ||
      this.#unconfirmedBytes >= 2 * store.connection.requester.budget.limit
    )
  }

  #nextConfirmation(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve
    })
  }

  async #submit(task: NewTask): Promise<void> {
    const { store, writer, signal } = this.#options
    const { index, payload } = task
    this.#unconfirmedCount++
    this.#unconfirmedBytes += payload.length
    try {
      const read = () => store.getRecord(task, signal)
      const record = writer.isResumed ? await writer.check.compare(index, payload, { read, signal }) : null
      const outcome = await writer.submit(task, record, signal)
      // A number is the task's sequence number. Any other outcome is a result, which may have been stored meanwhile
      if (typeof outcome !== 'number' && outcome !== record) writer.check.verify(index, payload, outcome)
    } catch (error) {
      this.#failures.push(error)
    }
    this.#unconfirmedCount--
    this.#unconfirmedBytes -= payload.length
    this.#wake()
    if (this.#unconfirmedCount === 0) this.#onIdle()
  }
}
