// Whether the process of an engine can take tasks, and what has become of those before it.

import type { DeathBody } from '../message/message.ts'
import { EngineDied } from './errors.ts'

/** The end of one process of an engine. */
export interface Replacement {
  /** Completes "The engine was replaced". */
  readonly reason: string
  /** Whether the program had used calls such as `set` there. */
  readonly hadCalls: boolean
}

/** Why an engine has died that the program has ended. */
const CLOSED = 'It was closed before the task finished: await results before close()'

/** How often in a row `setup` may fail in a replacement before the engine is given up. */
const SETUP_TRIES = 3

export class ProcessState {
  isReady = false
  isClosing = false
  isGone = false
  hadCalls = false
  /** Why it is gone, unless it was closed. */
  loss: Error | null = null
  /** The end of its last process; null while it has its first one. */
  replacement: Replacement | null = null
  readonly #name: string
  /** Why the program has asked for a new process. */
  #restartReason: string | null = null
  #failedSetups = 0
  readonly #waiting: { resolve(): void; reject(reason: unknown): void }[] = []

  /** @param name of the engine */
  constructor(name: string) {
    this.#name = name
  }

  /** Whether the program has asked for the end of the process. */
  get isEnding(): boolean {
    return this.isClosing || this.#restartReason !== null
  }

  /** Resolves when the next process is ready. */
  whenReady(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject })
    })
  }

  ready(): void {
    this.isReady = true
    this.#failedSetups = 0
    for (const { resolve } of this.#waiting.splice(0)) resolve()
  }

  restarting(reason: string): void {
    this.isReady = false
    this.#restartReason = reason
  }

  /** A successor takes over from the process, which goes on running. */
  retired(reason: string): void {
    this.isReady = false
    this.replacement = { reason, hadCalls: this.hadCalls }
  }

  /** @returns whether another process is to be tried */
  setupFailed(error: Error): boolean {
    if (this.replacement !== null && ++this.#failedSetups < SETUP_TRIES) return true
    this.loss = new Error(`The setup of ${this.#name} failed: ${error.message}`, { cause: error })
    // Other engines may take all tasks, and then no error reports the loss
    if (this.replacement !== null) process.emitWarning(`${this.loss.message}. The engine is given up`)
    this.#reject(error)
    return false
  }

  /**
   * The process has ended.
   *
   * @param settle deals with its jobs, while `isEnding` still says whether that was wanted
   */
  died(cause: DeathBody, settle: (death: DeathBody) => void): void {
    const death = this.explained(cause)
    this.isReady = false
    this.isGone = death.final
    if (death.final && !this.isClosing)
      this.loss ??= new EngineDied(death.begun === null ? 'its connection' : 'its start', this.#name, death)
    const how =
      death.signal === null ? `ended with exit code ${death.exitCode}` : `was ended by ${death.signal}`
    this.replacement = {
      reason: this.#restartReason ?? `after its process ${how}`,
      hadCalls: this.hadCalls,
    }
    settle(death)
    this.#restartReason = null
    if (death.final) this.#reject(new EngineDied('its restart', this.#name, death))
  }

  /** Adds to the death of a process that the program has closed the engine, if it has. */
  explained(cause: DeathBody): DeathBody {
    return this.isClosing ? { problem: CLOSED, ...cause } : cause
  }

  #reject(error: Error): void {
    for (const { reject } of this.#waiting.splice(0)) reject(error)
  }
}
