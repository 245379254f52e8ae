// Calls a function once, or for each item of a batch. Functions that usually return quickly are called
// directly. All others run in a script that SIGINT can stop.

import { encodeText, isPlain } from '../message/encode.ts'
import type { ErrorBody } from '../message/message.ts'
import { copyFrames } from '../message/snapshot.ts'
import { runInterruptibly } from './code.ts'
import { createInterruptError, isInterrupt, serialiseError } from './errors.ts'
import type { AnyFunction, EngineFunction } from './functions.ts'
import type { RunningTask } from './task.ts'

export function callOnce(callee: EngineFunction, work: AnyFunction, args: readonly unknown[]): unknown {
  const start = performance.now()
  const value = callee.isShort ? work(...args) : runInterruptibly(() => work(...args))
  if (!isThenable(value)) callee.recordDuration(performance.now() - start)
  return value
}

/** The results of a batch, and the errors of its failed items by index. */
export class BatchResults {
  /**
   * Plain values are stored as they are. Any other value is stored as a one-element array that holds its
   * JSON.
   */
  readonly values: unknown[] = []
  readonly errors: Record<number, ErrorBody> = {}
  readonly frames: Uint8Array[] = []
  #isAllPlain = true

  /** The body of the VALUES reply. */
  get body(): string {
    if (this.#isAllPlain) return JSON.stringify([this.values, this.errors])
    const texts = this.values.map((value) => (Array.isArray(value) ? value[0] : JSON.stringify(value)))
    return `[[${texts.join()}],${JSON.stringify(this.errors)}]`
  }

  /** Encodes a result immediately and copies its arrays, because the next call may reuse the same object. */
  add(value: unknown): void {
    if (isPlain(value)) {
      this.values.push(value)
      return
    }
    const before = this.frames.length
    try {
      this.values.push([encodeText(value, this.frames, 'result')])
      this.#isAllPlain = false
    } catch (error) {
      this.frames.length = before
      throw error
    }
    for (const frame of copyFrames(this.frames.splice(before))) this.frames.push(frame)
  }

  fail(index: number, error: unknown): void {
    this.errors[index] = serialiseError(error)
    this.values[index] = null
  }
}

/**
 * Calls a function for each item, in sequence.
 *
 * @param task the task for the whole batch; aborting it skips the remaining items
 * @returns the results, or a promise for them if any call returned a promise
 */
export function callEach(
  task: RunningTask,
  callee: EngineFunction,
  work: AnyFunction,
  items: readonly unknown[],
  results: BatchResults = new BatchResults(),
): BatchResults | Promise<BatchResults> {
  while (results.values.length < items.length) {
    if (task.isAborted) throw createInterruptError()
    const index = results.values.length
    try {
      const value = callOnce(callee, work, [items[index]])
      if (isThenable(value))
        return addWhenSettled(value, results).then(() => callEach(task, callee, work, items, results))
      results.add(value)
    } catch (error) {
      if (isInterrupt(error)) throw error
      results.fail(index, error)
    }
  }
  return results
}

async function addWhenSettled(value: PromiseLike<unknown>, results: BatchResults): Promise<void> {
  const index = results.values.length
  try {
    results.add(await value)
  } catch (error) {
    results.fail(index, error)
  }
}

export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as { then?: unknown } | null | undefined)?.then === 'function'
}
