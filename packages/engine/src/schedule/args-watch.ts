// The calls of a map share its large `args` on each engine (runtime/extra-args.ts). This asks the engines whether a
// call has changed them, so that the map fails instead of ending with wrong results. The question is an empty batch.
//
// It is asked when the map ends. But the map must not wait for other work then, and the process may be gone. So an
// engine is also asked before it gets a long job of another source, and before its process is replaced.

import { MAX_COPIED_VALUES } from '../message/definition.ts'
import { CHANGED_ARGS, type ErrorBody, type IncomingMessage, KIND } from '../message/message.ts'
import type { RegisteredFunction } from '../tasks/known.ts'
import type { Job } from './job.ts'

interface WatchedEngine {
  /** The watches of the maps that have run a call in the current process since their last question. */
  readonly argsWatches: Set<ArgsWatch>
  send(job: Job<unknown>): void
}

interface WatchedMap {
  hasItemsLeft(): boolean
  /** @param error the error for the map, or null if the engine has found no change */
  onAnswer(error: Error | null): void
}

/** A job counts as long if it takes 1 ms for this many bytes of `args`, which is about ten times their comparison. */
const BYTES_PER_MS = 10_000

export class ArgsWatch {
  readonly #callee: RegisteredFunction
  readonly #longJobMs: number
  readonly #map: WatchedMap
  readonly #questionTimes = new WeakMap<WatchedEngine, number>()
  #openQuestions = 0

  /** Returns null if the `args` are so small that each call gets its own copy. */
  static for(callee: RegisteredFunction, map: WatchedMap): ArgsWatch | null {
    const { args = '', frames = [] } = callee.binding ?? {}
    const bytes = frames.reduce((sum, { length }) => sum + length, args.length)
    // Each value takes at least one byte
    return bytes > MAX_COPIED_VALUES ? new ArgsWatch(callee, bytes, map) : null
  }

  private constructor(callee: RegisteredFunction, bytes: number, map: WatchedMap) {
    this.#callee = callee
    this.#longJobMs = bytes / BYTES_PER_MS
    this.#map = map
  }

  get isWaiting(): boolean {
    return this.#openQuestions > 0
  }

  /** Returns whether the question would have to wait long behind a job. */
  mustPrecede({ callee, name, estimatedMs, mayLeaveState }: Job<never>, engineQueue: WatchedEngine): boolean {
    if (callee === this.#callee) return false
    const isUnpredictable = mayLeaveState ? name !== 'set' : estimatedMs === Number.POSITIVE_INFINITY
    if (!isUnpredictable) return estimatedMs > this.#longJobMs

    // A loop may send such a job after each result, and a comparison before each would take most of the time
    const lastQuestion = this.#questionTimes.get(engineQueue) ?? Number.NEGATIVE_INFINITY
    return performance.now() - lastQuestion > this.#longJobMs || !this.#map.hasItemsLeft()
  }

  /** Asks an engine, unless it has run no call of the map since the last question. */
  ask(engineQueue: WatchedEngine): void {
    if (!engineQueue.argsWatches.delete(this)) return
    this.#openQuestions++
    this.#questionTimes.set(engineQueue, performance.now())
    const end = (error: Error | null) => {
      this.#openQuestions--
      this.#map.onAnswer(error)
    }

    const callee = this.#callee
    engineQueue.send({
      kind: KIND.LIST,
      name: `the check of args of ${callee.name}`,
      body: `[${callee.id},[[]]]`,
      frames: [],
      callee,
      calls: 0,
      estimatedMs: 0,
      timeout: undefined,
      onReply: (reply) => end(this.#readAnswer(reply)),
      onReport: () => {},
      onStopped: () => end(null),
      onEngineDeath: () => end(null),
      onReturned: () => end(null),
    })
  }

  #readAnswer({ kind, frames }: IncomingMessage): Error | null {
    if (kind !== KIND.ERROR) return null
    const { code, message: place } = JSON.parse(String(frames[0])) as ErrorBody
    if (code !== CHANGED_ARGS) return null
    const message =
      `${this.#callee.name} has changed ${place}, so the results of this map may be wrong. That argument is too large ` +
      'to copy for each call, so the calls on an engine have shared it. Let the function copy what it changes'
    return Object.assign(new Error(message), { code })
  }
}
