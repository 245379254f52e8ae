// One engine of a host, as the programs see it that use it. Each has numbers of its own for engines, tasks and functions.

import { ANSWERS, type DeathBody, type Incoming, KIND, type Outgoing } from '../message/message.ts'
import type { EngineOptions } from './options.ts'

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
}

/** What is known of an engine. */
export interface EngineStatus {
  language: string
  version: string
  pid: number
  /** Tasks that were answered; a list of short items is one. */
  done: number
  /** Tasks that it has. */
  waiting: number
}

export class SharedEngine {
  readonly number: number
  readonly options: EngineOptions
  /** Its programs, with their numbers for it. */
  readonly #programs = new Map<EngineUser, number>()
  /** In the order in which they were sent. */
  readonly #asked = new Map<number, Asked>()
  /** The body of READY, while it is that. */
  #info: Buffer | null = null
  #done = 0
  #lastTask = 0

  /** @param number by which the host knows it */
  constructor(number: number, options: EngineOptions) {
    this.number = number
    this.options = options
  }

  get status(): EngineStatus | null {
    if (this.#info === null) return null
    const { language, version, pid } = JSON.parse(String(this.#info)) as EngineStatus
    return { language, version, pid, done: this.#done, waiting: this.#asked.size }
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
  ask(program: EngineUser, task: number): number {
    this.#asked.set(++this.#lastTask, { program, task })
    return this.#lastTask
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

  #sayOne({ kind, task, time, frames: [body = Buffer.alloc(0), ...frames] }: Incoming): void {
    const asked = this.#asked.get(task)
    if (asked === undefined) return
    if (ANSWERS.has(kind)) {
      this.#asked.delete(task)
      this.#done++
    }
    const engine = this.#programs.get(asked.program)
    if (engine !== undefined) asked.program.say({ kind, task: asked.task, time, body, frames, engine })
  }

  #died({ frames: [body] }: Incoming): void {
    const death = JSON.parse(String(body)) as DeathBody
    const begun = (death.begun ?? []).flatMap((task) => this.#asked.get(task) ?? [])
    this.#info = null
    this.#asked.clear()
    for (const [program, engine] of this.#programs) {
      const own = begun.filter((asked) => asked.program === program).map(({ task }) => task)
      program.died(engine, { ...death, begun: own })
    }
  }
}
