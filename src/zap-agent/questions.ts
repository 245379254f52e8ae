import type { DecisionReply, Warn } from '../zap/link.ts'
import { TRY_LATER_VERDICT, type Verdict } from '../zap/reply.ts'
import type { ZapRequest } from '../zap/request.ts'

/** A request that is waiting for a handler's decision. */
export interface PendingRequest {
  readonly envelope: Buffer[]
  readonly request: ZapRequest
  /** The policy's verdict. */
  readonly listed: Verdict
}

type OnAnswer = (pending: PendingRequest, reply: DecisionReply) => void

const TIMEOUT_WARNING =
  'An authentication handler did not decide in time, so its client was temporarily refused. ' +
  'The handler is slow, or its thread was blocked'

/** The requests that wait for the program's handlers. Each gets one answer, which is a refusal if it comes too late. */
export class Questions {
  readonly #onAnswer: OnAnswer
  readonly #warn: Warn
  readonly #open = new Map<number, { pending: PendingRequest; timer: NodeJS.Timeout }>()
  #lastNumber = 0
  #hasWarned = false

  constructor(onAnswer: OnAnswer, warn: Warn) {
    this.#onAnswer = onAnswer
    this.#warn = warn
  }

  get size(): number {
    return this.#open.size
  }

  /** Returns the number that the answer must have. `timeout` is in milliseconds. */
  add(pending: PendingRequest, timeout: number): number {
    const question = ++this.#lastNumber
    const timer = setTimeout(() => this.#expire(question), timeout)
    this.#open.set(question, { pending, timer })
    return question
  }

  answer(reply: DecisionReply): void {
    const open = this.#open.get(reply.question)
    if (!open) return
    this.#open.delete(reply.question)
    clearTimeout(open.timer)
    this.#onAnswer(open.pending, reply)
  }

  /** Refuses all waiting clients temporarily. */
  refuseAll(): void {
    for (const question of [...this.#open.keys()]) this.answer({ question, verdict: TRY_LATER_VERDICT })
  }

  #expire(question: number): void {
    if (!this.#hasWarned) this.#warn(TIMEOUT_WARNING)
    this.#hasWarned = true
    this.answer({ question, verdict: TRY_LATER_VERDICT })
  }
}
