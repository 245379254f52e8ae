import { anySignal } from '../common/any-signal.ts'
import type { Result } from '../engines/calls.ts'
import { Engines } from '../engines/engines.ts'
import { Results } from '../engines/results.ts'
import { originOf } from '../schedule/errors.ts'
import { type AnyFunction, bound } from '../tasks/known.ts'
import { knownFunction } from '../tasks/source.ts'
import { type BatchParts, BatchRun } from './batch-run.ts'
import { Connection } from './connection.ts'
import { Names, tokenOf } from './names.ts'
import {
  BATCH_OPTIONS,
  type BatchOptions,
  checkOptions,
  DEFAULTS,
  FETCH_OPTIONS,
  type FetchOptions,
  QUEUE_OPTIONS,
  type QueueOptions,
  SERVE_OPTIONS,
  type ServeOptions,
} from './options.ts'
import { checkSize, packTask } from './payload.ts'
import { type SettledItem, settledOf } from './reading.ts'
import { Store } from './store.ts'
import { submitAll } from './submit.ts'
import { Worker } from './worker.ts'

type ItemTask<Item> = (item: Item, ...rest: never[]) => unknown

/** What `map` and `submit` have in common. */
interface Batch {
  batch: string
  prepare(signal: AbortSignal): Promise<void>
  pack(index: number, item: unknown): Uint8Array
}

/**
 * Tasks and results that NATS JetStream keeps, so that they outlive the programs that submit and run them.
 *
 * A task runs at least once, and again if its worker died or lost its connection. So tasks should be idempotent.
 *
 * @example
 * ```ts
 * await using queue = await JetStreamQueue.open({ servers: 'nats.example.com', name: 'thumbnails' })
 * for await (const small of queue.map(work.resize, files, { id: 'night-17' })) save(small)
 * ```
 */
export class JetStreamQueue implements AsyncDisposable {
  readonly #store: Store
  readonly #closing = new AbortController()
  readonly #workers = new Set<Promise<void>>()

  private constructor(store: Store) {
    this.#store = store
  }

  /**
   * Connects to a queue, which is created if it does not exist.
   *
   * @throws TypeError if the name is invalid
   * @throws Error if the packages of NATS are missing, or no server with JetStream responds within `timeout` (5 seconds by default)
   */
  static async open(options: QueueOptions): Promise<JetStreamQueue> {
    const names = new Names(options?.name)
    checkOptions(options, QUEUE_OPTIONS)
    const connection = await Connection.open(options)
    const store = new Store(connection, names, options)
    try {
      await store.prepare(options)
    } catch (error) {
      await connection.close()
      throw error
    }
    return new JetStreamQueue(store)
  }

  /**
   * Runs a function for each item on the engines that serve the queue. Items are taken as results are read.
   *
   * If a batch with this id exists, the map continues it: it gives the results that there are, and runs what is missing or has failed.
   * The function may have changed, but the map fails if an item differs from the one that has a result.
   * If the loop is left, or an item fails, the tasks that no worker has begun are withdrawn.
   *
   * @throws TypeError if the function cannot be sent, or an option is invalid
   */
  map<Item, F extends ItemTask<Item>>(
    task: F,
    items: Iterable<Item> | AsyncIterable<Item>,
    options: BatchOptions,
  ): Results<Result<F>, SettledItem<Result<F>>> {
    const batch = this.#batchOf(task as AnyFunction, options)
    return this.#results({ ...batch, items, options, origin: originOf(this.map) })
  }

  /** Like {@link map}, but each item is a list of arguments. */
  starmap<F extends AnyFunction>(
    task: F,
    items: Iterable<readonly Parameters<F>[number][]> | AsyncIterable<readonly Parameters<F>[number][]>,
    options: BatchOptions,
  ): Results<Result<F>, SettledItem<Result<F>>> {
    const batch = this.#batchOf(task, options, 'starmap')
    return this.#results({ ...batch, items, options, origin: originOf(this.starmap) })
  }

  /**
   * Submits a task for each item without waiting for results, which `results` gives later.
   *
   * @returns the number of items, when the server has stored all of them
   */
  async submit<Item, F extends ItemTask<Item>>(
    task: F,
    items: Iterable<Item> | AsyncIterable<Item>,
    options: Omit<BatchOptions, 'ordered' | 'window' | 'progress'>,
  ): Promise<number> {
    const { batch, pack, prepare } = this.#batchOf(task as AnyFunction, options)
    const signal = this.#until(options.signal)
    await prepare(signal)
    return submitAll({ store: this.#store, batch, items, pack, signal })
  }

  /**
   * The results of a batch whose items were all submitted, in this program or another one. Waits for those that are missing.
   *
   * @param id of the batch
   */
  results<T = unknown>(id: string, options: FetchOptions = {}): Results<T, SettledItem<T>> {
    checkOptions(options, FETCH_OPTIONS)
    const batch = tokenOf(id)
    let isLate = false
    let count: number | null | undefined
    const prepare = async (signal: AbortSignal) => {
      count = await this.#store.awaitCount(batch, signal)
      isLate = count === undefined
      count ??= await this.#store.lateCount(batch, signal)
      if (count === undefined)
        throw new Error(
          `The queue has no batch ${JSON.stringify(id)}: it was not submitted, or its results were older than keep`,
        )
    }
    // The number of items is known when the first one is taken
    const items = (function* () {
      for (let index = 0; index < (count ?? 0); index++) yield index
    })()
    return this.#results({
      batch,
      prepare,
      items,
      options,
      mayHaveExpired: () => isLate,
      origin: originOf(this.results),
    })
  }

  /**
   * Runs tasks of the queue on engines, until the signal is aborted. Then running tasks have `grace` to finish, and the others go back
   * to the queue at once.
   *
   * @returns rejects if the engines are closed, or cannot run the language of a task
   */
  async serve(engines: Engines, options: ServeOptions = {}): Promise<void> {
    if (!(engines instanceof Engines)) throw new TypeError('serve takes engines: await Engines.start()')
    checkOptions(options, SERVE_OPTIONS)
    const serving = new Worker(this.#store, engines, options).serve(this.#until(options.signal))
    this.#workers.add(serving)
    try {
      await serving
    } finally {
      this.#workers.delete(serving)
    }
  }

  #batchOf(task: AnyFunction, options: BatchOptions, use: 'map' | 'starmap' = 'map'): Batch {
    checkOptions(options, BATCH_OPTIONS)
    const { retries = DEFAULTS.retries, timeout, keep = DEFAULTS.keep } = options
    const known = knownFunction(task)
    const uses = use === 'starmap' || options.args?.length ? bound(known, use, options.args) : known
    const batch = tokenOf(options.id)
    return {
      batch,
      prepare: async (signal) => {
        await this.#store.connection.persist(() => this.#store.prepareResults(keep), signal)
        await this.#store.announce(batch, signal)
      },
      pack: (index, item) => {
        const payload = packTask(uses, index, item, { retries, timeout })
        checkSize(`item ${index}`, payload, this.#store.connection.largest)
        return payload
      },
    }
  }

  #results<T>(parts: Omit<BatchParts, 'store'>): Results<T, SettledItem<T>> {
    const options = { ...parts.options, signal: this.#until(parts.options.signal) }
    return new Results(new BatchRun({ ...parts, store: this.#store, options }), settledOf)
  }

  /** Aborted by the caller, or when the queue is closed. */
  #until(signal: AbortSignal | undefined): AbortSignal {
    return signal === undefined ? this.#closing.signal : anySignal(this.#closing.signal, signal)
  }

  /** Stops workers of this object and reading, and disconnects. Tasks and results stay in the queue. */
  async close(): Promise<void> {
    this.#closing.abort(new Error('The queue was closed'))
    await Promise.allSettled(this.#workers)
    await this.#store.connection.close()
  }

  /** Calls {@link close}, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }
}
