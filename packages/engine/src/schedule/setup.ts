import { type DeathBody, type Incoming, KIND } from '../message/message.ts'
import type { KnownFunction } from '../tasks/known.ts'
import { EngineDied, type Origin } from './errors.ts'
import type { Job } from './job.ts'
import { type Answerer, errorFrom } from './task-error.ts'

/** The function that prepares each process of an engine. */
export interface Setup {
  readonly uses: KnownFunction
  /** The call site that started the engines. */
  readonly origin: Origin
}

/** The first job of a process. */
export class SetupJob implements Job<Answerer> {
  readonly kind: number = KIND.RUN
  readonly name = 'setup'
  readonly body: string
  readonly frames: readonly Uint8Array[] = []
  readonly uses: KnownFunction
  readonly calls = 0
  readonly expected: number = Number.POSITIVE_INFINITY
  readonly timeout = undefined
  readonly #origin: Origin
  readonly #ended: (error: Error | null) => void

  /** @param ended called with the setup's error, or with null on success */
  constructor({ uses, origin }: Setup, ended: (error: Error | null) => void) {
    this.uses = uses
    this.body = `[${uses.id},[]]`
    this.#origin = origin
    this.#ended = ended
  }

  answered({ kind, frames }: Incoming, engine: Answerer): void {
    const failed = { origin: this.#origin, uses: this.uses }
    this.#ended(kind === KIND.ERROR ? errorFrom(JSON.parse(String(frames[0])), engine, failed) : null)
  }

  died(death: Omit<DeathBody, 'begun'>, engine: Answerer): void {
    this.#ended(new EngineDied(this.name, engine.name, death))
  }

  report(): void {}
  stopped(): void {}
  returned(): void {}
}
