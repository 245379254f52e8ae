// Multiplexes one engine between the programs that use it. Each program numbers its engines, tasks and
// functions independently.

import { ANSWERS, type DeathBody, type Incoming, KIND, type Outgoing } from '../message/message.ts'
import type { EngineOptions } from './options.ts'
import type { TaskCounts, TaskMetrics } from './task-metrics.ts'

/** The callbacks through which an engine reaches a program. */
export interface EngineUser {
  say(message: Outgoing): void
  died(engine: number, death: DeathBody): void
}

/** A task that has no reply yet. */
interface Asked {
  readonly program: EngineUser
  /** The program's number for the task. */
  readonly task: number
  /** The name of the task's function. */
  readonly name: string
  /** The start time from `performance.now()`; null while the task is queued. */
  begin: number | null
  /** The reason why the task is being stopped, if it is. */
  stopped: 'timeout' | 'unwanted' | null
}

/** The status of an engine. */
export interface EngineStatus extends TaskCounts {
  language: string
  version: string
  pid: number
  /** The number of queued and running tasks. */
  waiting: number
  /** The running functions, oldest first. */
  running: { name: string; seconds: number }[]
}

const TIMEOUT = { type: 'TimeoutError' }

export class SharedEngine {
  readonly number: number
  readonly options: EngineOptions
  /** Maps each program to its number for this engine. */
  readonly #programs = new Map<EngineUser, number>()
  /** The tasks without a reply, in the order in which they were sent. */
  readonly #asked = new Map<number, Asked>()
  /** The body of the last READY message; null while the engine is not ready. */
  #info: Buffer | null = null
  readonly #metrics: TaskMetrics
  readonly #counts: TaskCounts = { done: 0, failed: 0 }
  /** The number of running tasks. They are always the oldest pending tasks. */
  #running = 0
  #lastTask = 0

  /** @param number the host's number for the engine */
  constructor(number: number, options: EngineOptions, metrics: TaskMetrics) {
    this.#metrics = metrics
    this.number = number
    this.options = options
  }

  get status(): EngineStatus | null {
    if (this.#info === null) return null
    const { language, version, pid } = JSON.parse(String(this.#info)) as EngineStatus
    const running = [...this.#asked.values()].flatMap(({ name, begin }) =>
      begin === null ? [] : [{ name, seconds: (performance.now() - begin) / 1000 }],
    )
    return { language, version, pid, ...this.#counts, waiting: this.#asked.size, running }
  }

  isUsedBy(program: EngineUser): boolean {
    return this.#programs.has(program)
  }

  /** @param own the program's number for the engine */
  join(program: EngineUser, own: number): void {
    this.#programs.set(program, own)
    if (this.#info !== null) program.say({ kind: KIND.READY, task: 0, body: this.#info, engine: own })
  }

  /**
   * Detaches a program, and reports the engine to it as closed.
   *
   * @returns the host's numbers for the program's tasks that have not started
   */
  leave(program: EngineUser): number[] {
    const isOwn = ([, asked]: [number, Asked]) => asked.program === program
    const tasks = [...this.#asked]
    const begun = tasks.slice(0, this.options.concurrency).filter(isOwn)
    const engine = this.#programs.get(program)
    if (engine !== undefined)
      program.died(engine, {
        ...{ signal: null, exitCode: null, output: '', final: true },
        begun: begun.map(([, { task }]) => task),
        problem: 'It was closed',
      })
    this.#programs.delete(program)
    const others = tasks.slice(this.options.concurrency).filter(isOwn)
    return others.map(([task]) => task)
  }

  /** Returns whether the engine is running another program's task, which an interrupt must not hit. */
  worksForOthers(program: EngineUser): boolean {
    const running = [...this.#asked.values()].slice(0, this.options.concurrency)
    return running.some((asked) => asked.program !== program && this.#programs.has(asked.program))
  }

  /** Records a program's task, and returns the host's number for it. */
  ask(program: EngineUser, task: number, name: string): number {
    this.#asked.set(++this.#lastTask, { program, task, name, begin: null, stopped: null })
    this.#beginNext()
    return this.#lastTask
  }

  #beginNext(): void {
    if (this.#running >= this.options.concurrency) return
    for (const asked of this.#asked.values()) {
      if (asked.begin !== null) continue
      asked.begin = performance.now()
      this.#running++
      this.#metrics.addRunning(asked.name, 1)
      return
    }
  }

  /** Marks a task as no longer running, and returns its run time in milliseconds. */
  #finish({ name, begin }: Asked): number {
    if (begin === null) return 0
    this.#running--
    this.#metrics.addRunning(name, -1)
    return performance.now() - begin
  }

  /** @param task the host's number for the task */
  cancelled(task: number, reason: 'timeout' | 'unwanted'): void {
    const asked = this.#asked.get(task)
    if (asked !== undefined) asked.stopped ??= reason
  }

  /** Marks all tasks as cancelled before a deliberate stop, so that they are not counted as failures. */
  ending(): void {
    for (const asked of this.#asked.values()) asked.stopped ??= 'unwanted'
  }

  /** Returns the host's number for a program's task, or undefined if the task already has its reply. */
  asked(program: EngineUser, task: number): number | undefined {
    for (const [number, asked] of this.#asked)
      if (asked.program === program && asked.task === task) return number
    return undefined
  }

  /**
   * Forwards a message from the engine: to the owner of the task that it concerns, or else to all programs.
   */
  say(message: Incoming): void {
    if (message.kind === KIND.DIED) this.#died(message)
    else if (message.task === 0) this.#sayAll(message)
    else this.#sayOne(message)
  }

  #sayAll({ kind, frames: [body = Buffer.alloc(0)] }: Incoming): void {
    if (kind === KIND.READY) this.#info = body
    for (const [program, engine] of this.#programs) program.say({ kind, task: 0, body, engine })
  }

  #sayOne(message: Incoming): void {
    const {
      kind,
      task,
      time,
      frames: [body = Buffer.alloc(0), ...frames],
    } = message
    const asked = this.#asked.get(task)
    if (asked === undefined) return
    if (ANSWERS.has(kind)) {
      this.#asked.delete(task)
      this.#count(asked, message)
      this.#beginNext()
    }
    const engine = this.#programs.get(asked.program)
    if (engine !== undefined) asked.program.say({ kind, task: asked.task, time, body, frames, engine })
  }

  #count(asked: Asked, answer: Incoming): void {
    const time = this.#finish(asked)
    if (asked.stopped === 'timeout') this.#metrics.countFailure(asked.name, time, TIMEOUT, this.#counts)
    else if (asked.stopped === null && answer.kind !== KIND.DROPPED)
      this.#metrics.countAnswer(asked.name, answer, this.#counts)
  }

  #died({ frames: [body] }: Incoming): void {
    const death = JSON.parse(String(body)) as DeathBody
    const begun = (death.begun ?? []).flatMap((task) => this.#asked.get(task) ?? [])
    const died = { type: 'EngineDied', code: death.signal ?? death.exitCode ?? '' }
    for (const asked of this.#asked.values()) {
      const time = this.#finish(asked)
      if (asked.stopped !== 'unwanted' && begun.includes(asked))
        this.#metrics.countFailure(
          asked.name,
          time,
          asked.stopped === 'timeout' ? TIMEOUT : died,
          this.#counts,
        )
    }
    this.#info = null
    this.#asked.clear()
    for (const [program, engine] of this.#programs) {
      const own = begun.filter((asked) => asked.program === program).map(({ task }) => task)
      program.died(engine, { ...death, begun: own })
    }
  }
}
