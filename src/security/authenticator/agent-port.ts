import { MessageChannel, type MessagePort } from 'node:worker_threads'
import { BoundedMap } from '../../../packages/shared/src/bounded-map.ts'
import { CREDIT_INDEX, newCounters } from '../../raw/zap/agent.ts'
import type { AgentLink } from '../../raw/zap/commands.ts'
import type { AgentMessage, DecisionReply, DecisionReport, DecisionRequest } from '../../zap/link.ts'
import { TRY_LATER_VERDICT, type Verdict } from '../../zap/reply.ts'
import type { Decision } from './decisions.ts'
import { DecisionQueue } from './decisions.ts'
import { HandlerBackoff } from './handler-backoff.ts'
import { HandlerErrors } from './handler-errors.ts'
import { type AuthenticationRequest, toHandlerRequest, userIdOf } from './request.ts'
import { type Ruling, toVerdict } from './ruling.ts'

/** Decides on a request that has passed the address lists and the configuration. */
export type Handler = (request: AuthenticationRequest) => Ruling | Promise<Ruling>

/** Looks up the handler of an individual server. */
interface ServerHandlers {
  handlerOf(domain: string): Handler | null
}

/**
 * The agent's credit: the number of decisions that it may report before this thread has read them. As they
 * are read, the credit is topped up in steps of `CREDIT_REFILL`.
 */
const MAX_UNREAD_DECISIONS = 4096
const CREDIT_REFILL = 1024

/**
 * The program's end of the link to the agent, which answers authentication requests in another thread. This
 * object runs the handlers for the agent, and forwards decisions to their readers. The open port keeps it
 * alive, so it must not reference the authenticator or its context; otherwise they could not be
 * garbage-collected.
 */
export class AgentPort {
  /** The agent's end of the link. */
  readonly link: AgentLink
  readonly #port: MessagePort
  readonly #counters: BigInt64Array
  readonly #readers = new Set<DecisionQueue>()
  /** The errors that handlers have thrown, by request number. Each is kept until its decision is reported. */
  readonly #errors = new BoundedMap<number, unknown>(MAX_UNREAD_DECISIONS)
  readonly #handlerErrors = new HandlerErrors()
  readonly #backoff = new HandlerBackoff()
  readonly #serverHandlers: ServerHandlers | null
  #handler: Handler | null = null
  #reportsSinceRefill = 0
  #ended = false

  constructor(serverHandlers: ServerHandlers | null = null) {
    this.#serverHandlers = serverHandlers
    const { port1, port2 } = new MessageChannel()
    const counters = newCounters()
    this.link = { port: port2, counters }
    this.#counters = new BigInt64Array(counters)
    this.#port = port1
    port1.on('message', (message: AgentMessage) => {
      if ('decision' in message) this.#onDecision(message.decision)
      else void this.#handleRequest(message)
    })
    // The port also closes if the agent's thread exits
    port1.on('close', () => this.#end())
    port1.unref()
  }

  /** Sets the handler for all servers; null removes it. */
  set handler(handler: Handler | null) {
    this.#handler = handler
    this.#backoff.clear()
  }

  count(index: number): number {
    return Number(Atomics.load(this.#counters, index))
  }

  /** Returns an iterator over future decisions. It keeps the process alive until it ends. */
  read(): DecisionQueue {
    const reader = new DecisionQueue(() => this.#removeReader(reader))
    if (this.#readers.size === 0) {
      this.#reportsSinceRefill = 0
      // Grant the credit through shared memory. A message could reach the agent later than a client that
      // connects now
      Atomics.store(this.#counters, CREDIT_INDEX, BigInt(MAX_UNREAD_DECISIONS))
      this.#port.ref()
    }
    this.#readers.add(reader)
    if (this.#ended) reader.end()
    return reader
  }

  #removeReader(reader: DecisionQueue): void {
    if (!this.#readers.delete(reader) || this.#readers.size > 0) return
    this.#errors.clear()
    Atomics.store(this.#counters, CREDIT_INDEX, -1n)
    this.#port.unref()
  }

  #onDecision(report: DecisionReport): void {
    const { question, metadata, routingId, ...rest } = report
    const decision: Decision = {
      ...rest,
      routingId: Buffer.from(routingId),
      metadata: Object.fromEntries(metadata),
    }
    if (question !== null && this.#errors.has(question)) decision.error = this.#errors.get(question)
    if (question !== null) this.#errors.delete(question)
    for (const each of this.#readers) each.push(decision)
    this.#reportsSinceRefill = (this.#reportsSinceRefill + 1) % CREDIT_REFILL
    if (this.#reportsSinceRefill === 0 && this.#readers.size > 0)
      Atomics.add(this.#counters, CREDIT_INDEX, BigInt(CREDIT_REFILL))
  }

  /**
   * Runs the handlers, and sends their verdict to the agent. An error is reported to the program, but never
   * to the client.
   */
  async #handleRequest(message: DecisionRequest): Promise<void> {
    const { question, request } = message
    const pause = this.#backoff.findPause(request)
    if (pause) return this.#refuse(question, pause.error)
    try {
      this.#send({ question, verdict: await this.#decide(message) })
      this.#backoff.noteDecision(request)
    } catch (error) {
      this.#backoff.noteFailure(request, error)
      this.#refuse(question, error)
      this.#handlerErrors.report(error)
    }
  }

  #refuse(question: number, error: unknown): void {
    this.#storeError(question, error)
    this.#send({ question, verdict: TRY_LATER_VERDICT })
  }

  /**
   * Calls the handlers in order, and stops at the first that does not accept the client. Each handler sees
   * the user id and metadata that the previous handler has set.
   */
  async #decide({ request, verdict: initial, handlers }: DecisionRequest): Promise<Verdict> {
    let verdict = { ...initial, userId: userIdOf(request.credentials) }
    for (const scope of handlers) {
      const handler = scope === 'shared' ? this.#handler : this.#serverHandlers?.handlerOf(scope.server)
      // The handler was removed after the agent sent the request
      if (!handler) return TRY_LATER_VERDICT
      verdict = toVerdict(await handler(toHandlerRequest(request, verdict)), verdict)
      if (verdict.status !== 200) break
    }
    return verdict
  }

  /**
   * Stores a handler's error until its decision is reported. The oldest errors are evicted, because some are
   * never picked up: their decision was dropped, or was already reported after a timeout.
   */
  #storeError(question: number, error: unknown): void {
    if (this.#readers.size > 0) this.#errors.set(question, error)
  }

  #send(message: DecisionReply): void {
    this.#port.postMessage(message)
  }

  close(): void {
    this.#end()
    this.handler = null
    this.#port.close()
  }

  #end(): void {
    this.#ended = true
    for (const each of [...this.#readers]) each.end()
  }
}
