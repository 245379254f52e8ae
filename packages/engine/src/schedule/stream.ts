// Reads the items of a generator in an engine. Each request for more items is a short task, so the engine is
// free while the program consumes them.

import { randomUUID } from 'node:crypto'
import { anySignal } from '../common/any-signal.ts'
import { decodeBody } from '../message/decode.ts'
import { type Incoming, KIND } from '../message/message.ts'
import type { EngineQueue } from './engine-queue.ts'
import { calledFrom, EngineDied } from './errors.ts'
import type { Home } from './job.ts'
import type { TaskQueue } from './queue.ts'
import { abortReason, timeoutError } from './stop-reasons.ts'
import { Task, type TaskParts } from './task.ts'

/**
 * How long a generator may take to finish its current item after the reader has left. It is then cancelled
 * like any task.
 */
const GRACE = 1000

export interface StreamParts {
  /** Builds the task that creates the generator, which the engine stores under `key`. */
  opening(key: string): TaskParts
  /** The queue in which the opening task waits for an engine. */
  queue: TaskQueue
  /** Returns the task queue of a single engine. */
  queueOf(engineQueue: EngineQueue): TaskQueue
}

/** A stream request. Its items arrive before its reply. */
class Request extends Task {
  item: (message: Incoming) => void = () => {}
  /** Called on success, before the engine is sent its next job. */
  succeeded: (engineQueue: EngineQueue) => void = () => {}
  /** The request's run time in milliseconds. */
  time = 0

  override get expected(): number {
    return Number.POSITIVE_INFINITY
  }

  override report(message: Incoming): void {
    if (message.kind === KIND.ITEM) this.item(message)
    else super.report(message)
  }

  override answered(message: Incoming, engineQueue: EngineQueue): void {
    this.time = message.time
    if (message.kind !== KIND.ERROR) this.succeeded(engineQueue)
    super.answered(message, engineQueue)
  }
}

export class Stream implements AsyncIterableIterator<unknown> {
  readonly #parts: StreamParts
  readonly #key = randomUUID()
  readonly #opening: TaskParts
  readonly #stop = new AbortController()
  readonly #signal: AbortSignal
  readonly #items: Incoming[] = []
  /** The engine and the process that hold the generator. */
  #home: { engineQueue: EngineQueue; process: Home } | null = null
  #request: Promise<void> | null = null
  /** The number of items that the last request returned. */
  #batch = 0
  #time = 0
  #end: { error: unknown } | 'done' | null = null
  #closing: Promise<void> | null = null
  readonly #waiting: (() => void)[] = []

  /** @throws TypeError if the function or an argument cannot be sent */
  constructor(parts: StreamParts) {
    this.#parts = parts
    this.#opening = parts.opening(this.#key)
    const { signal } = this.#opening.options
    this.#signal = signal === undefined ? this.#stop.signal : anySignal(signal, this.#stop.signal)
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  async next(): Promise<IteratorResult<unknown>> {
    try {
      return await this.#next()
    } catch (error) {
      await this.return().catch(() => {})
      throw error
    }
  }

  async #next(): Promise<IteratorResult<unknown>> {
    const { signal } = this.#opening.options
    while (this.#closing === null) {
      if (signal?.aborted) throw abortReason(signal)
      const item = this.#items.shift()
      this.#requestMore()
      if (item !== undefined) return { done: false, value: decodeBody(item.frames) }
      if (this.#end === 'done') break
      if (this.#end !== null) throw this.#end.error
      await new Promise<void>((resolve) => this.#waiting.push(resolve))
    }
    return { done: true, value: undefined }
  }

  /** Closes the generator. Resolves when its `finally` has run. */
  async return(): Promise<IteratorResult<unknown>> {
    const isFirst = this.#closing === null
    this.#closing ??= this.#close()
    this.#wake()
    if (isFirst) await this.#closing
    return { done: true, value: undefined }
  }

  /** Requests more items, so that the generator runs ahead while the reader consumes the previous ones. */
  #requestMore(): void {
    if (this.#request !== null || this.#end !== null || this.#closing !== null) return
    if (this.#items.length > 0 && this.#items.length >= this.#batch) return
    this.#request = (this.#home === null ? this.#open() : this.#pull())
      .catch((error: unknown) => {
        this.#end = { error }
      })
      .then(() => {
        this.#request = null
        this.#wake()
      })
  }

  async #open(): Promise<void> {
    const request = this.#requestOf(this.#opening)
    request.succeeded = (engineQueue) => {
      this.#home = { engineQueue, process: engineQueue.home }
      engineQueue.home.streams++
    }
    await this.#run(request, this.#parts.queue)
  }

  async #pull(): Promise<void> {
    const request = this.#requestOf(this.#call('pull'))
    this.#batch = 0
    request.item = (message) => {
      this.#batch++
      this.#items.push(message)
      this.#wake()
    }
    if (!(await this.#runAtHome(request))) return
    this.#end = 'done'
    this.#release()
  }

  #call(name: 'pull' | 'close'): TaskParts {
    const { options } = this.#opening
    const body = JSON.stringify([name, this.#key])
    return {
      ...this.#opening,
      kind: KIND.CALL,
      body,
      frames: [],
      uses: null,
      options: { ...options, retries: 0 },
    }
  }

  /** Creates a request with the remaining time, because all requests of a stream share one timeout. */
  #requestOf(parts: TaskParts): Request {
    const { timeout } = parts.options
    if (timeout !== undefined && this.#time >= timeout) throw timeoutError(timeout)
    const options = {
      ...parts.options,
      signal: this.#signal,
      timeout: timeout === undefined ? undefined : timeout - this.#time,
    }
    return new Request({ ...parts, options })
  }

  async #run(request: Request, queue: TaskQueue): Promise<unknown> {
    try {
      return await queue.run(request)
    } catch (error) {
      const { timeout, signal } = this.#opening.options
      const isLate = error instanceof DOMException && error.name === 'TimeoutError' && !signal?.aborted
      throw isLate && timeout !== undefined && this.#time > 0 ? timeoutError(timeout) : error
    } finally {
      this.#time += request.time
    }
  }

  /** @throws EngineDied if the process that held the generator has exited */
  async #runAtHome(request: Request): Promise<unknown> {
    if (this.#home === null) return true
    const { engineQueue, process } = this.#home
    request.home = process
    try {
      return await this.#run(request, this.#parts.queueOf(engineQueue))
    } catch (error) {
      if (process.death === null || request.options.signal?.aborted || error instanceof DOMException)
        throw error
      throw calledFrom(new EngineDied(request.name, engineQueue.name, process.death), this.#opening.origin)
    }
  }

  async #close(): Promise<void> {
    this.#items.length = 0
    const grace = setTimeout(() => this.#stop.abort(), this.#home === null ? 0 : GRACE)
    await this.#request
    clearTimeout(grace)
    try {
      if (this.#home?.process.death === null) {
        const { timeout, report } = this.#opening.options
        await this.#runAtHome(new Request({ ...this.#call('close'), options: { timeout, report } }))
      }
    } finally {
      this.#release()
    }
  }

  /** Releases the process that held the generator. */
  #release(): void {
    const home = this.#home
    this.#home = null
    home?.engineQueue.release(home.process)
  }

  #wake(): void {
    for (const resolve of this.#waiting.splice(0)) resolve()
  }
}
