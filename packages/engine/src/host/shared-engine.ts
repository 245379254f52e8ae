// One engine of a host, as the programs see it that use it. Each has numbers of its own for engines, tasks and functions.

import { ANSWERS, type DeathBody, type Incoming, KIND, type Outgoing } from '../message/message.ts'
import type { EngineOptions } from './options.ts'
import type { TaskCounts, TaskMetrics } from './task-metrics.ts'

/** What an engine needs of a program that uses it. */
export interface EngineUser {
  say(message: Outgoing): void
  died(engine: number, death: DeathBody): void
}

/** A task without an answer. */
interface Asked {
  readonly program: EngineUser
  /** Its number there. */
  readonly task: number
  /** That of its function. */
  readonly name: string
  /** When it began, by `performance.now()`; null while it waits. */
  begin: number | null
  /** Why it is being stopped. */
  stopped: 'timeout' | 'unwanted' | null
}

/** What is known of an engine. */
export interface EngineStatus extends TaskCounts {
  language: string
  version: string
  pid: number
  /** Tasks that it has. */
  waiting: number
  /** The functions that run now, the oldest first. */
  running: { name: string; seconds: number }[]
}

const TIMEOUT = { type: 'TimeoutError' }

export class SharedEngine {
  readonly number: number
  readonly options: EngineOptions
  /** Its programs, with their numbers for it. */
  readonly #programs = new Map<EngineUser, number>()
  /** In the order in which they were sent. */
  readonly #asked = new Map<number, Asked>()
  /** The body of READY, while it is that. */
  #info: Buffer | null = null
  readonly #metrics: TaskMetrics
  readonly #counts: TaskCounts = { done: 0, failed: 0 }
  /** The number of tasks that have begun, which are the first ones. */
  #running = 0
  #lastTask = 0

  /** @param number by which the host knows it */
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

  /** @param own the program's number for it */
  join(program: EngineUser, own: number): void {
    this.#programs.set(program, own)
    if (this.#info !== null) program.say({ kind: KIND.READY, task: 0, body: this.#info, engine: own })
  }

  /**
   * For the program the engine has ended.
   *
   * @returns its tasks that have not begun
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

  /** Whether it works for another program, which an interrupt must not hit. */
  worksForOthers(program: EngineUser): boolean {
    const running = [...this.#asked.values()].slice(0, this.options.concurrency)
    return running.some((asked) => asked.program !== program && this.#programs.has(asked.program))
  }

  /** @returns the number of a task for the host */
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

  /** Notes that a task no longer runs, and returns the milliseconds that it ran. */
  #finish({ name, begin }: Asked): number {
    if (begin === null) return 0
    this.#running--
    this.#metrics.addRunning(name, -1)
    return performance.now() - begin
  }

  /** @param task the host's number */
  cancelled(task: number, reason: 'timeout' | 'unwanted'): void {
    const asked = this.#asked.get(task)
    if (asked !== undefined) asked.stopped ??= reason
  }

  /** Its process is ended on purpose, so its tasks are no failures. */
  ending(): void {
    for (const asked of this.#asked.values()) asked.stopped ??= 'unwanted'
  }

  /** @returns the number that the host knows a task by; undefined if it was answered */
  asked(program: EngineUser, task: number): number | undefined {
    for (const [number, asked] of this.#asked)
      if (asked.program === program && asked.task === task) return number
    return undefined
  }

  /** Tells its programs what it has said, or the one whose task it is about. */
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
