import { inspect } from 'node:util'
import type { Outcome } from '../schedule/results.ts'
import { Engine } from './engine.ts'

/** The outcome of a task, and the engine that ran it. */
export type Settled<T> =
  | { status: 'fulfilled'; engine: Engine; index: number; value: T }
  | { status: 'rejected'; engine: Engine; index: number; reason: unknown }

/** What the results are of: a map on engines, or tasks of a queue. */
export interface ResultRun {
  /** @param isSettling whether it goes on when an item has failed */
  begin(isSettling: boolean): void
  /** The next result, undefined if it is not there yet, null after the last one. */
  take(): ItemOutcome | undefined | null
  /** The next result, once it is there. */
  wait(): Promise<ItemOutcome | null>
  /** Stops what runs, and takes no more items. */
  cancel(reason?: unknown): Promise<void>
}

type ItemOutcome = Pick<Outcome, 'index' | 'value' | 'failed'>

/**
 * The results of a map, which begins when they are first asked for. They can be read once, by `for await`, `toArray` or `settled`.
 *
 * `for await` and `toArray` fail with the error of the first item that failed, and the rest is cancelled. Leaving the loop
 * also cancels the rest.
 */
export class Results<T, S = Settled<T>> implements AsyncIterable<T> {
  readonly #run: ResultRun
  readonly #settledOf: (outcome: never) => S
  #isRead = false

  /** @internal @param toSettled what `settled` gives for an outcome of the run */
  constructor(run: ResultRun, toSettled: (outcome: never) => unknown = settledOf<T>) {
    this.#run = run
    this.#settledOf = toSettled as (outcome: never) => S
  }

  /** Begins the map, and yields its results. */
  [Symbol.asyncIterator](): AsyncIterableIterator<T> {
    this.#begin(false)
    return new Reader(this.#run, resultOf<T>)
  }

  /** All results, in the order of their items unless `ordered` is false. */
  async toArray(): Promise<T[]> {
    this.#begin(false)
    const values: T[] = []
    try {
      for (;;) {
        let outcome = this.#run.take()
        if (outcome === undefined) outcome = await this.#run.wait()
        if (outcome === null) return values
        values.push(resultOf(outcome))
      }
    } catch (error) {
      await this.#run.cancel(error)
      throw error
    }
  }

  /** One outcome for each item, whether it succeeded or failed. */
  settled(): AsyncIterableIterator<S> {
    this.#begin(true)
    return new Reader(this.#run, this.#settledOf)
  }

  /** What `console.log` shows. */
  [inspect.custom](): string {
    return 'Results { read them by for await, toArray() or settled() }'
  }

  #begin(isSettling: boolean): void {
    if (this.#isRead)
      throw new Error('The results of a map can be read only once. To keep them, call toArray()')
    this.#isRead = true
    this.#run.begin(isSettling)
  }
}

class Reader<T> implements AsyncIterableIterator<T> {
  readonly #run: ResultRun
  readonly #convert: (outcome: never) => T

  constructor(run: ResultRun, convert: (outcome: never) => T) {
    this.#run = run
    this.#convert = convert
  }

  next(): Promise<IteratorResult<T>> {
    try {
      const outcome = this.#run.take()
      if (outcome === undefined) return this.#run.wait().then((later) => this.#give(later))
      return Promise.resolve(this.#give(outcome))
    } catch (error) {
      return Promise.reject(error)
    }
  }

  async return(): Promise<IteratorResult<T>> {
    await this.#run.cancel()
    return { done: true, value: undefined }
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  #give(outcome: ItemOutcome | null): IteratorResult<T> {
    if (outcome === null) return { done: true, value: undefined }
    try {
      return { done: false, value: this.#convert(outcome as never) }
    } catch (error) {
      this.#run.cancel(error).catch(() => {})
      throw error
    }
  }
}

function resultOf<T>({ value, failed }: ItemOutcome): T {
  if (failed) throw value
  return value as T
}

function settledOf<T>({ index, engineQueue, value, failed }: Outcome): Settled<T> {
  const engine = Engine.of(engineQueue)
  if (failed) return { status: 'rejected', engine, index, reason: value }
  return { status: 'fulfilled', engine, index, value: value as T }
}
