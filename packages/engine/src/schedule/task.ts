// A single function call or built-in call, with a promise for its result.

import { decodeBody } from '../message/decode.ts'
import { type DeathBody, type ErrorBody, type Incoming, KIND } from '../message/message.ts'
import type { KnownFunction } from '../tasks/known.ts'
import { tell } from './callbacks.ts'
import type { EngineQueue, Job } from './engine-queue.ts'
import { calledFrom, countOpen, EngineDied, type Origin } from './errors.ts'
import type { Home } from './job.ts'
import type { TaskOptions } from './options.ts'
import { errorFrom } from './task-error.ts'

/** The arguments for creating a task. */
export interface TaskParts {
  kind: number
  name: string
  body: string
  frames: readonly Uint8Array[]
  uses: KnownFunction | null
  origin: Origin
  options: TaskOptions
}

/** A shared placeholder, which avoids allocating closures for each task. */
const nothing = (): void => {}

export class Task implements Job {
  readonly kind: number
  readonly name: string
  readonly body: string
  readonly frames: readonly Uint8Array[]
  readonly uses: KnownFunction | null
  readonly options: TaskOptions
  readonly result: Promise<unknown>
  readonly #origin: Origin
  #died = 0
  #resolve: (value: unknown) => void = nothing
  #reject: (reason: unknown) => void = nothing
  /** The engine that the task was sent to. */
  engineQueue: EngineQueue | null = null
  /** For a request of an open stream, the process that holds the generator. */
  home: Home | null = null
  /** The queue to return to if the task can run again. */
  queue: { takeBack(task: Task): void } | null = null

  constructor({ kind, name, body, frames, uses, origin, options }: TaskParts) {
    this.kind = kind
    this.name = name
    this.body = body
    this.frames = frames
    this.uses = uses
    this.options = options
    this.#origin = origin
    countOpen(1)
    this.result = new Promise((resolve, reject) => {
      this.#resolve = resolve
      this.#reject = reject
    })
  }

  get timeout(): number | undefined {
    return this.options.timeout
  }

  get calls(): number {
    return this.uses === null ? 0 : 1
  }

  get expected(): number {
    return this.uses === null ? 0 : (this.uses.usual ?? Number.POSITIVE_INFINITY)
  }

  answered(message: Incoming, engineQueue: EngineQueue): void {
    const failed = message.kind === KIND.ERROR
    engineQueue.statistics.count(failed ? 0 : 1, failed ? 1 : 0, message.time)
    if (failed) {
      this.#fail(
        errorFrom(JSON.parse(String(message.frames[0])) as ErrorBody, engineQueue, {
          origin: this.#origin,
          uses: this.uses,
        }),
      )
      return
    }
    if (this.uses !== null) learn(this.uses, message.time)
    try {
      this.#resolve(this.resultOf(message.frames))
      countOpen(-1)
    } catch (error) {
      this.#fail(error)
    }
  }

  protected resultOf(frames: readonly Buffer[]): unknown {
    return decodeBody(frames)
  }

  report(message: Incoming): void {
    tell(this.options.report, decodeBody(message.frames))
  }

  stopped(reason: unknown): void {
    this.#fail(reason)
  }

  died(death: Omit<DeathBody, 'begun'>, engineQueue: EngineQueue): void {
    if (this.#died++ < (this.options.retries ?? 0)) {
      this.queue?.takeBack(this)
      return
    }
    engineQueue.statistics.count(0, 1, 0)
    this.#fail(calledFrom(new EngineDied(this.name, engineQueue.name, death), this.#origin))
  }

  returned(): void {
    this.queue?.takeBack(this)
  }

  fail(reason: unknown): void {
    this.#fail(reason)
  }

  #fail(reason: unknown): void {
    countOpen(-1)
    this.#reject(reason)
  }
}

/** Updates the moving average of a function's call duration. */
export function learn(known: KnownFunction, time: number): void {
  known.usual = known.usual === null ? time : known.usual + (time - known.usual) / 8
}
