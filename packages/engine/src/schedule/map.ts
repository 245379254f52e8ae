// Runs a map: distributes the items among the engines, and collects the results for the reader.

import { onAbort } from '../common/on-abort.ts'
import type { DeathBody, ErrorBody } from '../message/message.ts'
import type { KnownFunction } from '../tasks/known.ts'
import { tell } from './callbacks.ts'
import type { EngineQueue, Job, Work } from './engine-queue.ts'
import { calledFrom, EngineDied, type Origin } from './errors.ts'
import { ItemList, type ItemListener } from './item-list.ts'
import { canRun, noEngine } from './languages.ts'
import type { MapOptions } from './options.ts'
import type { Pool } from './pool.ts'
import { Pace } from './progress.ts'
import { type Outcome, ResultBuffer } from './results.ts'
import { type Items, Source } from './source.ts'
import { abortReason } from './stop-reasons.ts'
import { errorFrom } from './task-error.ts'
import { WaitingReaders } from './waiting-readers.ts'
import { AHEAD, Window } from './window.ts'

const SHARED_DEATH = 'These items were sent as one list. With retries: 1, they run again and each fails alone'

export class MapRun implements Work, ItemListener {
  readonly ahead: number
  readonly timeout: number | undefined
  readonly #pool: Pool
  readonly #uses: KnownFunction
  readonly #options: MapOptions
  readonly #origin: Origin
  readonly #source: Source
  readonly #window: Window
  readonly #results: ResultBuffer
  readonly #pace: Pace
  /** The batches in flight, with their engines. */
  readonly #running = new Map<ItemList, EngineQueue>()
  /** The engines that hold this map's `args`. */
  readonly #used = new Set<EngineQueue>()
  /** The batches to send again: retries, and batches that had not started when their engine died. */
  #returned: ItemList[] = []
  readonly #readers = new WaitingReaders<Outcome>(() => this.take())
  /** The error that ended the map. */
  #failure: { error: unknown } | null = null
  #hasEnded = false
  /** Removes the abort listener. */
  #forget: () => void = () => {}
  #isSettling = false
  #isOffering = false
  /** The index of the last item that is still wanted. */
  #last = Number.POSITIVE_INFINITY

  /** @param origin the call site of the map */
  constructor(pool: Pool, uses: KnownFunction, items: Items, options: MapOptions, origin: Origin) {
    this.ahead = options.ahead ?? AHEAD
    this.timeout = options.timeout
    this.#pool = pool
    this.#uses = uses
    this.#options = options
    this.#origin = origin
    this.#window = new Window(uses, options)
    this.#results = new ResultBuffer(options.ordered !== false)
    this.#source = new Source(items, () => this.#arrived())
    this.#pace = new Pace(options.progress, this.#source.total)
  }

  /** @param isSettling whether to continue after an item fails */
  begin(isSettling: boolean): void {
    this.#isSettling = isSettling
    const { signal } = this.#options
    if (signal?.aborted) {
      this.fail(abortReason(signal))
      return
    }
    if (signal) this.#forget = onAbort(signal, () => this.fail(abortReason(signal)))
    this.#pool.begin(this)
    this.left()
  }

  /**
   * Returns the next result without waiting: undefined if it is not ready yet, or null after the last one.
   */
  take(): Outcome | undefined | null {
    if (this.#failure !== null) throw this.#failure.error
    const outcome = this.#results.take()
    if (outcome === undefined) return this.#isComplete() ? this.#complete() : undefined
    this.#window.read()
    if (!this.#source.isEmpty && this.#room() > 0) this.#offer()
    return outcome
  }

  wait(): Promise<Outcome | null> {
    return this.#readers.add()
  }

  /** Ends the map with an error. */
  fail(error: unknown): void {
    if (this.#failure !== null || this.#hasEnded) return
    this.#failure = { error }
    // Ignore errors from closing the source, because the map has already failed
    this.cancel(error).catch(() => {})
    this.#readers.wake()
  }

  /** Cancels the running items and stops consuming the source. Resolves when the source is closed. */
  async cancel(
    reason: unknown = new DOMException('The results are no longer read', 'AbortError'),
  ): Promise<void> {
    this.#stop(() => true, reason)
    this.#end()
    this.#returned = []
    this.#readers.wake()
    await this.#source.close()
  }

  /**
   * Cancels the items after a failed item. Its error ends the map once the earlier results have been read.
   */
  #endAfter(index: number): void {
    this.#last = index
    this.#source.close().catch(() => {})
    this.#returned = this.#returned.filter(({ first }) => first < index)
    this.#stop(({ first }) => first > index, new DOMException('Another item has failed', 'AbortError'))
  }

  #stop(isUnwanted: (items: ItemList) => boolean, reason: unknown): void {
    for (const [items, engineQueue] of this.#running) if (isUnwanted(items)) engineQueue.stop(items, reason)
  }

  next(engineQueue: EngineQueue): Job | null {
    if (this.#hasEnded || !canRun(this.#uses, engineQueue)) return null
    let items = this.#returned.shift() ?? this.#takeItems(engineQueue)
    if (items === null) return null
    if (items.calls > engineQueue.lifetime.longestList) {
      const [first, rest] = items.split(engineQueue.lifetime.longestList)
      this.#return([rest])
      items = first
    }
    this.#running.set(items, engineQueue)
    if (this.#uses.binding !== undefined) this.#used.add(engineQueue)
    return items
  }

  /** Takes the next batch from the source, sized for this engine. */
  #takeItems(engineQueue: EngineQueue): ItemList | null {
    for (;;) {
      const room = this.#room()
      const items =
        room === 0
          ? []
          : this.#source.take(Math.min(room, this.#window.listLength, engineQueue.lifetime.longestList))
      const first = this.#window.taken
      this.#window.take(items.length)
      if (this.#source.error !== null) {
        this.fail(this.#source.error.error)
        return null
      }
      if (items.length === 0) {
        // The source may have just ended
        if (this.#isComplete()) this.#readers.wake()
        return null
      }
      const list = this.#listOf(first, items, engineQueue)
      if (list !== null) return list
    }
  }

  #room(): number {
    return this.#window.room(this.#pool.engineQueues.size)
  }

  /**
   * Builds a batch. If that fails, falls back to single items, and returns null if none of them can be sent.
   */
  #listOf(first: number, items: readonly unknown[], engineQueue: EngineQueue): ItemList | null {
    try {
      const list = new ItemList(this, this.#uses, first, items)
      this.#window.weigh('item', items.length, list.bytes)
      return list
    } catch (error) {
      if (items.length === 1) this.failed(first, error, engineQueue)
      else this.#return(this.#singles(first, items, 0, engineQueue))
      return this.#returned.shift() ?? null
    }
  }

  /** Puts batches back at the front of the queue. */
  #return(lists: readonly ItemList[]): void {
    this.#returned = [...lists.filter(({ first }) => first <= this.#last), ...this.#returned]
  }

  /** Builds one batch per item, and fails the items that cannot be sent. */
  #singles(start: number, items: readonly unknown[], deaths: number, engineQueue: EngineQueue): ItemList[] {
    return items.flatMap((item, offset) => {
      const index = start + offset
      try {
        return [new ItemList(this, this.#uses, index, [item], deaths)]
      } catch (error) {
        this.failed(index, error, engineQueue)
        return []
      }
    })
  }

  weigh(count: number, bytes: number): void {
    this.#window.weigh('result', count, bytes)
  }

  succeeded(index: number, value: unknown, engineQueue: EngineQueue): void {
    this.#add({ index, engineQueue, value, failed: false })
  }

  failed(index: number, value: unknown, engineQueue: EngineQueue): void {
    this.#add({ index, engineQueue, value, failed: true })
  }

  threw(index: number, error: ErrorBody, engineQueue: EngineQueue): void {
    this.failed(
      index,
      errorFrom(error, engineQueue, { origin: this.#origin, uses: this.#uses, item: index }),
      engineQueue,
    )
  }

  report(value: unknown): void {
    tell(this.#options.report, value)
  }

  died(items: ItemList, death: Omit<DeathBody, 'begun'>, engineQueue: EngineQueue): void {
    this.#running.delete(items)
    if (items.deaths < (this.#options.retries ?? 0)) {
      // Retry the items one at a time, so that only the item that kills its engine fails
      this.#return(this.#singles(items.first, items.items, items.deaths + 1, engineQueue))
      this.#offer()
      return
    }
    engineQueue.statistics.count(0, items.items.length, 0)
    const error = new EngineDied(items.name, engineQueue.name, death)
    if (items.calls > 1 && death.problem === undefined) error.message += `. ${SHARED_DEATH}`
    calledFrom(error, this.#origin)
    items.items.forEach((_, offset) => {
      this.failed(items.first + offset, error, engineQueue)
    })
    this.ended(items)
  }

  returned(items: ItemList): void {
    this.#running.delete(items)
    this.#return([items])
    this.#offer()
  }

  ended(items: ItemList): void {
    this.#running.delete(items)
    this.#readers.wake()
  }

  left(): void {
    this.#offer()
  }

  /** Fails the map if items remain that no engine can run. */
  #checkEngines(): void {
    if (this.#hasEnded || [...this.#pool.engineQueues].some((engineQueue) => canRun(this.#uses, engineQueue)))
      return
    if (this.#returned.length > 0 || (this.#room() > 0 && this.#source.take(1).length > 0))
      this.fail(noEngine(this.#uses, this.#pool.engineQueues))
    else if (this.#source.error !== null) this.fail(this.#source.error.error)
    else if (this.#isComplete()) this.#readers.wake()
  }

  /**
   * Offers work to the engines in a microtask. This lets a dead engine return all its items first, and
   * combines the offers for many reads.
   */
  #offer(): void {
    if (this.#isOffering) return
    this.#isOffering = true
    queueMicrotask(() => {
      this.#isOffering = false
      this.#checkEngines()
      this.#pool.offer()
    })
  }

  #arrived(): void {
    if (this.#source.error !== null) this.fail(this.#source.error.error)
    this.#offer()
    this.#readers.wake()
  }

  #add(outcome: Outcome): void {
    if (outcome.failed && !this.#isSettling && outcome.index < this.#last) this.#endAfter(outcome.index)
    this.#pace.add(outcome.failed)
    this.#results.add(outcome)
    this.#readers.wake()
  }

  #isComplete(): boolean {
    return this.#hasEnded || (this.#source.isEmpty && this.#running.size === 0 && this.#returned.length === 0)
  }

  #complete(): null {
    this.#pace.end()
    this.#end()
    return null
  }

  #end(): void {
    this.#hasEnded = true
    this.#pool.end(this)
    for (const engineQueue of this.#used) engineQueue.forget(this.#uses)
    this.#used.clear()
    this.#forget()
  }
}
