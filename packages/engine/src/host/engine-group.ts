// Engines of this machine for programs elsewhere: those of one program, which end with it, or those that several programs share.

import { availableParallelism } from 'node:os'
import { type DeathBody, type Incoming, KIND, type Outgoing } from '../message/message.ts'
import { threadsFor } from './environment.ts'
import { Host } from './host.ts'
import type { EngineOptions } from './options.ts'
import { type EngineStatus, type EngineUser, SharedEngine } from './shared-engine.ts'
import { TaskMetrics } from './task-metrics.ts'

export interface GroupOptions {
  /** Whether several programs use them, and they stay when none does. */
  isShared: boolean
  /** So many engines each program can have. */
  most: number
  /** Counts their tasks. */
  metrics?: TaskMetrics
}

export class EngineGroup {
  /** So many engines each program can have. */
  readonly most: number
  readonly #isShared: boolean
  readonly #metrics: TaskMetrics
  readonly #host = new Host((message) => this.#receive(message))
  /** By the host's numbers. */
  readonly #engines = new Map<number, SharedEngine>()
  /** Numbers of functions that engines know. */
  readonly #functions = new Set<number>()

  constructor({ isShared, most, metrics = new TaskMetrics() }: GroupOptions) {
    this.#metrics = metrics
    this.#isShared = isShared
    this.most = most
  }

  /** What the engines do. */
  get status(): EngineStatus[] {
    return [...this.#engines.values()].flatMap(({ status }) => status ?? [])
  }

  /** An engine that the program does not use yet: one that is there, or else a new one. */
  engineFor(program: EngineUser, options: EngineOptions): SharedEngine {
    const wanted = JSON.stringify(options)
    for (const engine of this.#engines.values())
      if (!engine.isUsedBy(program) && JSON.stringify(engine.options) === wanted) return engine
    const number = this.#host.start({ threads: threadsFor(availableParallelism(), this.most), ...options })
    const engine = new SharedEngine(number, options, this.#metrics)
    this.#engines.set(number, engine)
    return engine
  }

  /** @returns the number by which engines know a function of a program: its own one, if no other program has used that */
  functionFor(own: number): number {
    // Those of programs are positive
    const number = this.#functions.has(own) ? -this.#functions.size : own
    this.#functions.add(number)
    return number
  }

  send(message: Outgoing): void {
    // A program that is slow, or disappears, must not stop the engines of others
    if (message.kind !== KIND.PAUSE || !this.#isShared) this.#host.send(message)
  }

  /** A program has closed an engine. If nobody else can use it, the engine ends, which its program is told. */
  stop(program: EngineUser, engine: SharedEngine): void {
    if (this.#isShared) this.leave(program, engine)
    else this.#end(engine)
  }

  #end(engine: SharedEngine): void {
    engine.ending()
    void this.#host.stop(engine.number)
  }

  /** A program no longer uses an engine. What has begun goes on if the engine stays. */
  leave(program: EngineUser, engine: SharedEngine): void {
    for (const task of engine.leave(program))
      this.#host.send({ kind: KIND.CANCEL, task, body: 'null', engine: engine.number })
    if (!this.#isShared) this.#end(engine)
  }

  /** Ends all engines. */
  async close(): Promise<void> {
    for (const engine of this.#engines.values()) engine.ending()
    await this.#host.close()
  }

  #receive(message: Incoming): void {
    this.#engines.get(message.engine)?.say(message)
    if (message.kind !== KIND.DIED) return
    const { final } = JSON.parse(String(message.frames[0])) as DeathBody
    if (final) this.#engines.delete(message.engine)
  }
}
