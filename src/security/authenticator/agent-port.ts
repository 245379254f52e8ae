import { MessageChannel, type MessagePort } from 'node:worker_threads'
import { CREDIT_INDEX, newCounters } from '../../raw/threads/zap-agent.ts'
import type { AgentLink } from '../../raw/threads/zap-commands.ts'
import type { AgentMessage, DecisionReply, DecisionReport, DecisionRequest } from '../../zap/link.ts'
import { TRY_LATER, type Verdict } from '../../zap/reply.ts'
import type { Decision } from './decisions.ts'
import { Decisions } from './decisions.ts'
import { HandlerErrors } from './handler-errors.ts'
import { type AuthenticationRequest, requestFrom, userIdOf } from './request.ts'
import { type Ruling, verdictFrom } from './ruling.ts'

/** Decides on a request that has passed the address lists and the configuration. */
export type Handler = (request: AuthenticationRequest) => Ruling | Promise<Ruling>

/** The handlers of single servers. */
interface ServerHandlers {
  handlerOf(domain: string): Handler | null
}

/** How many decisions the agent may tell before it may go on, and after how many it may. */
const MOST_UNHEARD = 4096
const REFILL = 1024

/**
 * The program's end of the link to its agent: here questions are answered, and decisions are handed to those who want to
 * hear of them. It refers neither to the authenticator nor to its context, because the open port keeps it alive.
 */
export class AgentPort {
  /** What the agent gets. */
  readonly link: AgentLink
  readonly #port: MessagePort
  readonly #counters: BigInt64Array
  readonly #readers = new Set<Decisions>()
  /** Errors of handlers, until their decisions are told. */
  readonly #errors = new Map<number, unknown>()
  readonly #handlerErrors = new HandlerErrors()
  readonly #serverHandlers: ServerHandlers | null
  #handler: Handler | null = null
  #told = 0
  #ended = false

  constructor(serverHandlers: ServerHandlers | null = null) {
    this.#serverHandlers = serverHandlers
    const { port1, port2 } = new MessageChannel()
    const counters = newCounters()
    this.link = { port: port2, counters }
    this.#counters = new BigInt64Array(counters)
    this.#port = port1
    port1.on('message', (message: AgentMessage) => {
      if ('decision' in message) this.#hear(message.decision)
      else void this.#answer(message)
    })
    // Its other end is in a thread that can end
    port1.on('close', () => this.#end())
    port1.unref()
  }

  /** Who is asked; null for nobody. */
  set handler(handler: Handler | null) {
    this.#handler = handler
  }

  count(index: number): number {
    return Number(Atomics.load(this.#counters, index))
  }

  /** Decisions from now on. While somebody reads them they keep the process alive. */
  read(): Decisions {
    const reader = new Decisions(() => this.#leave(reader))
    if (this.#readers.size === 0) {
      this.#told = 0
      // No message, because a client that connects from now on could be quicker
      Atomics.store(this.#counters, CREDIT_INDEX, BigInt(MOST_UNHEARD))
      this.#port.ref()
    }
    this.#readers.add(reader)
    if (this.#ended) reader.end()
    return reader
  }

  #leave(reader: Decisions): void {
    if (!this.#readers.delete(reader) || this.#readers.size > 0) return
    this.#errors.clear()
    Atomics.store(this.#counters, CREDIT_INDEX, -1n)
    this.#port.unref()
  }

  #hear(told: DecisionReport): void {
    const { question, metadata, routingId, ...rest } = told
    const decision: Decision = {
      ...rest,
      routingId: Buffer.from(routingId),
      metadata: Object.fromEntries(metadata),
    }
    if (question !== null && this.#errors.has(question)) decision.error = this.#errors.get(question)
    if (question !== null) this.#errors.delete(question)
    for (const each of this.#readers) each.push(decision)
    this.#told = (this.#told + 1) % REFILL
    if (this.#told === 0 && this.#readers.size > 0) Atomics.add(this.#counters, CREDIT_INDEX, BigInt(REFILL))
  }

  /** What a handler throws is no secret of the program, but it is the client that must not learn of it. */
  async #answer(asked: DecisionRequest): Promise<void> {
    const { question } = asked
    try {
      this.#send({ question, verdict: await this.#decide(asked) })
    } catch (error) {
      this.#keep(question, error)
      this.#send({ question, verdict: TRY_LATER })
      this.#handlerErrors.report(error)
    }
  }

  /** Calls the handlers until one does not accept the client. Each sees the identity that the previous one has set. */
  async #decide({ request, verdict: initial, handlers }: DecisionRequest): Promise<Verdict> {
    let verdict = { ...initial, userId: userIdOf(request.credentials) }
    for (const scope of handlers) {
      const handler = scope === 'shared' ? this.#handler : this.#serverHandlers?.handlerOf(request.domain)
      // It was removed after the agent had asked
      if (!handler) return TRY_LATER
      verdict = verdictFrom(await handler(requestFrom(request, verdict)), verdict)
      if (verdict.status !== 200) break
    }
    return verdict
  }

  /** Only the latest: decisions for which the time was over have been told already, and those that are missed never are. */
  #keep(question: number, error: unknown): void {
    if (this.#readers.size === 0) return
    this.#errors.set(question, error)
    const [oldest] = this.#errors.keys()
    if (this.#errors.size > MOST_UNHEARD && oldest !== undefined) this.#errors.delete(oldest)
  }

  #send(message: DecisionReply): void {
    this.#port.postMessage(message)
  }

  close(): void {
    this.#end()
    this.#handler = null
    this.#port.close()
  }

  #end(): void {
    this.#ended = true
    for (const each of [...this.#readers]) each.end()
  }
}
