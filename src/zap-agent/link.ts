import type { MessagePort } from 'node:worker_threads'
import { COUNTERS, CREDIT_INDEX, newCounters } from '../raw/zap/agent.ts'
import type { AgentLink } from '../raw/zap/commands.ts'
import type { AgentMessage, DecisionReply, DecisionReport, DecisionRequest } from '../zap/link.ts'

type Counter = (typeof COUNTERS)[number]

/**
 * The authentication agent's channel to the program: a message port and shared counters. If the program has
 * provided no channel, counts and reports are discarded.
 */
export class Link {
  readonly #port: MessagePort | null
  readonly #counters: BigInt64Array

  constructor(link: AgentLink | null, onReply: (reply: DecisionReply) => void) {
    this.#port = link?.port ?? null
    this.#counters = new BigInt64Array(link?.counters ?? newCounters())
    this.#port?.on('message', onReply)
  }

  count(counter: Counter): void {
    Atomics.add(this.#counters, COUNTERS.indexOf(counter), 1n)
  }

  requestDecision(question: DecisionRequest): void {
    this.#port?.postMessage(question satisfies AgentMessage)
  }

  /**
   * Reports a decision to the program. If its readers are too slow, the decision is dropped instead of
   * queued.
   */
  reportDecision(decision: () => DecisionReport): void {
    const credit = Atomics.load(this.#counters, CREDIT_INDEX)
    if (credit < 0n) return
    if (credit === 0n) {
      this.count('missed')
      return
    }
    Atomics.sub(this.#counters, CREDIT_INDEX, 1n)
    this.#port?.postMessage({ decision: decision() } satisfies AgentMessage)
  }

  close(): void {
    this.#port?.close()
  }
}
