import { type DeathBody, type IncomingMessage, KIND } from '../message/message.ts'
import type { RegisteredFunction } from '../tasks/known.ts'
import { type CallOrigin, EngineDied } from './errors.ts'
import type { Job } from './job.ts'
import { type EngineDetails, toTaskError } from './task-error.ts'

/** The function that prepares each process of an engine. */
export interface Setup {
  readonly callee: RegisteredFunction
  /** The call site that started the engines. */
  readonly origin: CallOrigin
}

/** The first job of a process. */
export class SetupJob implements Job<EngineDetails> {
  readonly kind: number = KIND.RUN
  readonly name = 'setup'
  readonly body: string
  readonly frames: readonly Uint8Array[] = []
  readonly callee: RegisteredFunction
  readonly calls = 0
  readonly estimatedMs: number = Number.POSITIVE_INFINITY
  readonly timeout = undefined
  readonly #origin: CallOrigin
  readonly #onEnd: (error: Error | null) => void

  /**
   * Creates the job that runs an engine's `setup` task.
   *
   * @param onEnd called with the setup's error, or with null on success
   */
  constructor({ callee, origin }: Setup, onEnd: (error: Error | null) => void) {
    this.callee = callee
    this.body = `[${callee.id},[]]`
    this.#origin = origin
    this.#onEnd = onEnd
  }

  onReply({ kind, frames }: IncomingMessage, engine: EngineDetails): void {
    const failed = { origin: this.#origin, callee: this.callee }
    this.#onEnd(kind === KIND.ERROR ? toTaskError(JSON.parse(String(frames[0])), engine, failed) : null)
  }

  onEngineDeath(death: Omit<DeathBody, 'begun'>, engine: EngineDetails): void {
    this.#onEnd(new EngineDied(this.name, engine.name, death))
  }

  onReport(): void {}
  onStopped(): void {}
  onReturned(): void {}
}
