// A group of local engines that serves remote programs. It either belongs to one program and stops with it,
// or is shared by several.

import { availableParallelism } from 'node:os'
import { type DeathBody, type Incoming, KIND, type Outgoing } from '../message/message.ts'
import { threadsFor } from './environment.ts'
import { Host } from './host.ts'
import type { EngineOptions } from './options.ts'
import { type EngineStatus, type EngineUser, SharedEngine } from './shared-engine.ts'
import { TaskMetrics } from './task-metrics.ts'

export interface GroupOptions {
  /** Whether several programs may use the engines, which then keep running when none does. */
  isShared: boolean
  /** The maximum number of engines per program. */
  most: number
  /** The counters for the engines' tasks. */
  metrics?: TaskMetrics
}

export class EngineGroup {
  /** The maximum number of engines per program. */
  readonly most: number
  readonly #isShared: boolean
  readonly #metrics: TaskMetrics
  readonly #host = new Host((message) => this.#receive(message))
  /** The engines, keyed by the host's engine number. */
  readonly #engines = new Map<number, SharedEngine>()
  /** The function ids that are in use in this group. */
  readonly #functions = new Set<number>()

  constructor({ isShared, most, metrics = new TaskMetrics() }: GroupOptions) {
    this.#metrics = metrics
    this.#isShared = isShared
    this.most = most
  }

  /** The status of each engine that is ready. */
  get status(): EngineStatus[] {
    return [...this.#engines.values()].flatMap(({ status }) => status ?? [])
  }

  /** Returns an engine with these options that the program does not use yet. Starts one if necessary. */
  engineFor(program: EngineUser, options: EngineOptions): SharedEngine {
    const wanted = JSON.stringify(options)
    for (const engine of this.#engines.values())
      if (!engine.isUsedBy(program) && JSON.stringify(engine.options) === wanted) return engine
    const number = this.#host.start({ threads: threadsFor(availableParallelism(), this.most), ...options })
    const engine = new SharedEngine(number, options, this.#metrics)
    this.#engines.set(number, engine)
    return engine
  }

  /** Allocates a group-wide id for a program's function. The program's own id is kept if it is free. */
  functionFor(own: number): number {
    // Programs use positive ids, so a negative id cannot collide
    const number = this.#functions.has(own) ? -this.#functions.size : own
    this.#functions.add(number)
    return number
  }

  send(message: Outgoing): void {
    // A slow or disconnected program must not pause engines that other programs use
    if (message.kind !== KIND.PAUSE || !this.#isShared) this.#host.send(message)
  }

  /**
   * Handles STOP from a program. A private engine exits, and the program receives DIED; a shared engine keeps
   * running.
   */
  stop(program: EngineUser, engine: SharedEngine): void {
    if (this.#isShared) this.leave(program, engine)
    else this.#end(engine)
  }

  #end(engine: SharedEngine): void {
    engine.ending()
    void this.#host.stop(engine.number)
  }

  /** Detaches a program from an engine. On a shared engine, the program's running tasks continue. */
  leave(program: EngineUser, engine: SharedEngine): void {
    for (const task of engine.leave(program))
      this.#host.send({ kind: KIND.CANCEL, task, body: 'null', engine: engine.number })
    if (!this.#isShared) this.#end(engine)
  }

  /** Stops all engines. */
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
