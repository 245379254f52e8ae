// The generators behind `stream()`. A generator runs only when the program requests more items, so other
// tasks can run in between.

import { encodeText } from '../message/encode.ts'
import { KIND } from '../message/message.ts'
import { describe } from '../message/places.ts'
import { say } from './answers.ts'
import { isThenable } from './calling.ts'
import { interruptibly } from './code.ts'
import { explain } from './functions.ts'
import type { RunningTask } from './task.ts'

type Steps = Iterator<unknown> | AsyncIterator<unknown>

/** The limits for one `pull` request. */
const [MOST_ITEMS, MOST_BYTES, LONGEST] = [32, 1_000_000, 5]

/**
 * After this many consecutive short steps, a generator is called directly, because an interruptible script
 * costs 0.1 ms.
 */
const [ENOUGH_STEPS, SHORT] = [100, 2]

interface OpenStream {
  readonly steps: Steps
  readonly task: RunningTask
  /**
   * Stays true if a step was interrupted. Such a generator cannot be resumed, not even to run its `finally`.
   */
  isRunning: boolean
  /** The number of consecutive short steps. */
  short: number
}

export class Streams {
  readonly #open = new Map<string, OpenStream>()

  open(key: string, source: unknown, task: RunningTask): void {
    const all = (typeof source === 'object' ? source : null) as
      | (Iterable<unknown> & Partial<AsyncIterable<unknown>>)
      | null
    const steps = all?.[Symbol.asyncIterator]?.() ?? all?.[Symbol.iterator]?.()
    if (steps === undefined) {
      const what =
        all === null ? (source === null ? 'null' : `a value of type ${typeof source}`) : describe(all)
      throw new TypeError(`stream() needs a generator, but the function returned ${what}`)
    }
    this.#open.set(key, { steps, task, isRunning: false, short: 0 })
  }

  /** Returns a stream's task. The generator keeps one task object, although each request has a new number. */
  taskOf(key: string): RunningTask | undefined {
    return this.#open.get(key)?.task
  }

  /** Sends the next items. Resolves to whether the generator has ended. */
  async pull(key: string): Promise<boolean> {
    const stream = this.#open.get(key)
    if (stream === undefined) throw new Error('The engine does not have this stream')
    const { number } = stream.task
    const end = performance.now() + LONGEST
    for (let count = 0, bytes = 0; count < MOST_ITEMS && bytes < MOST_BYTES; count++) {
      const { done, value } = await nextOf(stream)
      if (done) return this.#open.delete(key)
      const frames: Uint8Array[] = []
      const body = encodeText(isThenable(value) ? await value : value, frames, 'item')
      say({ kind: KIND.ITEM, task: number, body, frames })
      bytes += frames.reduce((sum, frame) => sum + frame.length, body.length)
      if (performance.now() >= end) break
    }
    return false
  }

  async close(key: string): Promise<void> {
    const stream = this.#open.get(key)
    if (stream === undefined) return
    this.#open.delete(key)
    stream.task.abort()
    if (!stream.isRunning) await interruptibly(() => stream.steps.return?.())
    // An async generator returns only after its pending `await` settles, so do not wait for it
    else
      Promise.resolve()
        .then(() => stream.steps.return?.())
        .catch(() => {})
  }
}

async function nextOf(stream: OpenStream): Promise<IteratorResult<unknown>> {
  stream.isRunning = true
  try {
    const step = await (stream.short >= ENOUGH_STEPS
      ? timedStep(stream)
      : interruptibly(() => timedStep(stream)))
    stream.isRunning = false
    return step
  } catch (error) {
    throw explain(error)
  }
}

/**
 * Runs and times one step. The surrounding script is not timed, because on a busy machine it alone would make
 * every step look long.
 */
function timedStep(stream: OpenStream): ReturnType<Steps['next']> {
  const start = performance.now()
  const next = stream.steps.next()
  stream.short = performance.now() - start < SHORT ? stream.short + 1 : 0
  return next
}
