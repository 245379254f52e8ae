// Calls a function once, or with each item of a list. What has usually been short is called as it is; the rest so that SIGINT ends it.

import { encodeText, isPlain } from '../message/encode.ts'
import type { ErrorBody } from '../message/message.ts'
import { copied } from '../message/snapshot.ts'
import { interruptibly } from './code.ts'
import { errorBody, interruption, isInterrupt } from './errors.ts'
import type { AnyFunction, EngineFunction } from './functions.ts'
import type { RunningTask } from './task.ts'

export function callOnce(known: EngineFunction, work: AnyFunction, args: readonly unknown[]): unknown {
  const start = performance.now()
  const value = known.isShort ? work(...args) : interruptibly(() => work(...args))
  if (!isThenable(value)) known.took(performance.now() - start)
  return value
}

/** Results of a list of items, and what those have thrown that failed, by their index. */
export class ListResults {
  /** Plain values, and the JSON of the others in a list of one. */
  readonly values: unknown[] = []
  readonly errors: Record<number, ErrorBody> = {}
  readonly frames: Uint8Array[] = []
  #arePlain = true

  /** What the answer to a list says. */
  get body(): string {
    if (this.#arePlain) return JSON.stringify([this.values, this.errors])
    const texts = this.values.map((value) => (Array.isArray(value) ? value[0] : JSON.stringify(value)))
    return `[[${texts.join()}],${JSON.stringify(this.errors)}]`
  }

  /** Encodes a result at once and copies its arrays, because the next call may fill the same object again. */
  add(value: unknown): void {
    if (isPlain(value)) {
      this.values.push(value)
      return
    }
    const before = this.frames.length
    try {
      this.values.push([encodeText(value, this.frames, 'result')])
      this.#arePlain = false
    } catch (error) {
      this.frames.length = before
      throw error
    }
    for (const frame of copied(this.frames.splice(before))) this.frames.push(frame)
  }

  fail(index: number, error: unknown): void {
    this.errors[index] = errorBody(error)
    this.values[index] = null
  }
}

/**
 * @param task the calls end with it: an interrupt is for the whole list
 * @returns a promise if a call returned one: the items after it wait for it
 */
export function callEach(
  task: RunningTask,
  known: EngineFunction,
  work: AnyFunction,
  items: readonly unknown[],
  results: ListResults = new ListResults(),
): ListResults | Promise<ListResults> {
  while (results.values.length < items.length) {
    if (task.isAborted) throw interruption()
    const index = results.values.length
    try {
      const value = callOnce(known, work, [items[index]])
      if (isThenable(value))
        return settle(value, results).then(() => callEach(task, known, work, items, results))
      results.add(value)
    } catch (error) {
      if (isInterrupt(error)) throw error
      results.fail(index, error)
    }
  }
  return results
}

async function settle(value: PromiseLike<unknown>, results: ListResults): Promise<void> {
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
