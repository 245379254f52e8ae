// The host's side of a connection to a remote program, with one byte stream in each direction.

import { type DeathBody, type Incoming, KIND, type Outgoing, TASKS, TIMED_OUT } from '../message/message.ts'
import { MessageReader } from '../message/reader.ts'
import { pack } from '../message/writer.ts'
import type { EngineGroup } from './engine-group.ts'
import { type EngineOptions, MOST_RETIRED } from './options.ts'
import type { SharedEngine } from './shared-engine.ts'
import { TaskNames } from './task-names.ts'

export class Program {
  readonly #group: EngineGroup
  readonly #write: (pieces: Buffer[]) => void
  readonly #reader = new MessageReader()
  readonly #names = new TaskNames()
  /** The engines in use, keyed by the program's engine number. */
  readonly #engines = new Map<number, SharedEngine>()
  /** Maps the program's function ids to the group-wide ids. */
  readonly #functions = new Map<number, number>()
  /**
   * The engines whose death the program has not acknowledged with SEEN. Until then, its messages were meant
   * for the dead process and are discarded.
   */
  readonly #unseen = new Set<number>()
  #unwritten: Buffer[] = []
  #isGone = false

  /** @param write sends bytes to the program, in order */
  constructor(group: EngineGroup, write: (pieces: Buffer[]) => void) {
    this.#group = group
    this.#write = write
  }

  /** Handles a chunk of bytes from the program. */
  read(piece: Buffer): void {
    for (const message of this.#reader.read(piece)) this.#do(message)
  }

  /** Sends a message to the program. Messages sent in the same tick are written together. */
  say(message: Outgoing): void {
    if (this.#isGone) return
    if (this.#unwritten.length === 0) queueMicrotask(() => this.#write(this.#unwritten.splice(0)))
    this.#unwritten.push(...pack(message))
  }

  /** Notifies the program that an engine has exited. */
  died(engine: number, death: DeathBody): void {
    if (death.final) this.#engines.delete(engine)
    else this.#unseen.add(engine)
    this.say({ kind: KIND.DIED, task: 0, body: JSON.stringify(death), engine })
  }

  /** Detaches the program from all its engines after it has disconnected. */
  leave(): void {
    this.#isGone = true
    for (const engine of this.#engines.values()) this.#group.leave(this, engine)
    this.#engines.clear()
  }

  #do(message: Incoming): void {
    const { kind, engine: own } = message
    if (kind === KIND.START) {
      this.#start(own, JSON.parse(String(message.frames[0])) as EngineOptions)
      return
    }
    if (kind === KIND.SEEN) this.#unseen.delete(own)
    const engine = this.#engines.get(own)
    if (engine === undefined) return
    if (kind === KIND.STOP) this.#group.stop(this, engine)
    else if (!this.#unseen.has(own)) this.#pass(message, engine)
  }

  #start(own: number, options: EngineOptions): void {
    const { most } = this.#group
    if (this.#engines.size >= most * (options.isSuccessor ? 1 + MOST_RETIRED : 1)) {
      const problem = `Each program can have at most ${most} engines of this host`
      this.died(own, { signal: null, exitCode: null, output: '', begun: [], final: true, problem })
      return
    }
    const engine = this.#group.engineFor(this, options)
    this.#engines.set(own, engine)
    engine.join(this, own)
  }

  #pass({ kind, task, frames: [body = Buffer.alloc(0), ...frames] }: Incoming, engine: SharedEngine): void {
    const number = TASKS.has(kind)
      ? engine.ask(this, task, this.#names.nameOf(kind, body))
      : this.#numberOf(kind, task, engine)
    if (number === undefined || (kind === KIND.INTERRUPT && engine.worksForOthers(this))) return
    if (kind === KIND.DEFINE) this.#names.define(task, body)
    else if (kind === KIND.CANCEL)
      engine.cancelled(number, String(body) === TIMED_OUT ? 'timeout' : 'unwanted')
    else if (kind === KIND.RESTART) engine.ending()
    const own = kind === KIND.RUN || kind === KIND.LIST ? this.#withFunction(body) : body
    this.#group.send({ kind, task: number, body: own, frames, engine: engine.number })
  }

  #numberOf(kind: number, task: number, engine: SharedEngine): number | undefined {
    if (kind === KIND.DEFINE) return this.#functionFor(task)
    return task === 0 ? 0 : engine.asked(this, task)
  }

  #functionFor(own: number): number {
    const known = this.#functions.get(own) ?? this.#group.functionFor(own)
    this.#functions.set(own, known)
    return known
  }

  /** Replaces the function id at the start of a RUN or LIST body with the group-wide id. */
  #withFunction(body: Buffer): Buffer {
    const end = body.indexOf(',')
    const own = Number(body.toString('latin1', 1, end))
    const known = this.#functionFor(own)
    return known === own ? body : Buffer.concat([Buffer.from(`[${known}`), body.subarray(end)])
  }
}
