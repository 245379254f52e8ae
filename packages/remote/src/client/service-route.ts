import { Busy, ConnectionLost, ServiceNotAvailable, SessionExpired } from '../common/errors.ts'
import { limited, pause } from '../common/waiting.ts'
import { resumeAs } from '../interface/call-context.ts'
import type { Introspection } from '../interface/introspection.ts'
import type { Arguments } from '../interface/invoke.ts'
import { asCalled, isRefusal } from '../protocol/error-codec.ts'
import { isInterrupted } from '../session/interruption.ts'
import type { Link } from '../session/link.ts'
import type { Batch, Call } from '../session/outgoing-call.ts'
import { sessionExpired } from '../session/pending-calls.ts'
import type { SentReferences } from '../session/references/sent-references.ts'
import { Reply } from '../session/reply.ts'
import type { BatchOptions, Callee, CallOptions, Route, Sent } from '../session/route.ts'
import type { Channel } from './channel.ts'
import type { Instances, OutgoingCall } from './instances.ts'
import { asOnewayBatch, callOf, LinkRoute } from './link-route.ts'

const RETRIES = 2
const NONE: ReadonlySet<Channel> = new Set()
const TIMEOUT = 5000

/** The parts of a call that all its attempts share. */
interface Request {
  readonly method: string
  readonly args: Arguments
  readonly options: BatchOptions
  /** The time at which the caller stops waiting, from `performance.now()`. */
  readonly deadline: number
  /** The calls, if the request is a batch. */
  readonly batch?: Batch
}

/** An attempt that has failed. */
interface Attempt {
  readonly channel: Channel
  readonly request: Request
  /** Undefined in the first attempt. */
  readonly retries: Retries | undefined
}

/** The channels that a call has tried, and its remaining retries. */
interface Retries {
  readonly tried: Set<Channel>
  left: number
}

function requestOf(method: string, args: Arguments, options: BatchOptions): Request {
  return { method, args, options, deadline: performance.now() + (options.timeout ?? TIMEOUT) }
}

function withTimeLeft(request: Request): Request {
  if (request.options.isCast) return request
  return { ...request, options: { ...request.options, timeout: request.deadline - performance.now() } }
}

/**
 * Restarts the timeout of a refused one-way call. The time that it waited at the refusing daemon does not
 * count.
 */
function renewed(request: Request): Request {
  return request.options.isCast ? { ...request, ...requestOf('', [], request.options) } : request
}

/** Makes later attempts use the first attempt's `annotated`, which is bound to the caller's async context. */
function annotatedAs({ annotated }: Call, attempt: Attempt): Attempt {
  const { request } = attempt
  return annotated
    ? { ...attempt, request: { ...request, options: { ...request.options, annotated } } }
    : attempt
}

/**
 * Waits for the retry delay of a `Busy` error. Resolves to false if there is no delay, or if the call would
 * time out first.
 */
async function roomIn(error: unknown, { options, deadline }: Request): Promise<boolean> {
  const retry = error instanceof Busy ? error.retry : undefined
  if (retry === undefined || performance.now() + retry >= deadline) return false
  // If the call is cancelled meanwhile, the next attempt reports that
  await pause(retry, options.signal)
  return true
}

/** A route to an interface, at one daemon or at any daemon that provides it. */
export class ServiceRoute implements Route {
  readonly #interface: string
  readonly #target: { interface: string }
  readonly #instances: Instances
  /** The channel's session number at the last call; -1 before the first call. */
  #session = -1
  #latest: Channel | null = null

  constructor(name: string, instances: Instances) {
    this.#interface = name
    this.#target = { interface: name }
    this.#instances = instances
  }

  get label(): string {
    return `${this.#interface} ${this.#instances.label}`
  }

  get uri(): string {
    return this.#instances.uri
  }

  get callee(): Callee {
    return { interface: this.#interface, address: this.#instances.endpoint }
  }

  call(method: string, args: Arguments, options: CallOptions): Sent {
    const request = requestOf(method, args, options)
    if (this.#instances.hooks.length > 0) return { result: this.#withHooks(request), pipe: null }
    return this.#begin(request)
  }

  /**
   * Starts the first attempt. If an instance is known, it does so synchronously, so that calls are sent in
   * order.
   */
  #begin(request: Request): Sent {
    const channel = this.#instances.pick(NONE)
    if (channel instanceof Promise) return { result: this.#whenPicked(channel, request), pipe: null }
    return channel ? this.#attempt(channel, request) : { result: asCalled(this.#nobody()), pipe: null }
  }

  async #whenPicked(picked: Promise<Channel | null>, request: Request): Promise<unknown> {
    const { timeout = TIMEOUT, signal } = request.options
    const channel = await limited(picked, timeout, signal)
    if (!channel) throw this.#nobody()
    return this.#attempt(channel, withTimeLeft(request)).result
  }

  #attempt(channel: Channel, request: Request, retries?: Retries): Sent {
    let link: Link
    let made: Call
    request.options.sentTo?.(channel.endpoint)
    try {
      link = channel.link
      made = this.#callOf(channel, request)
    } catch (error) {
      return { result: this.#again(error, { channel, request, retries }, undefined), pipe: null }
    }
    made.recover = this.#recovery(made, { channel, request, retries })
    const { id, result } = link.call(made, request.batch)
    return { result, pipe: new LinkRoute(link, { on: id }) }
  }

  /**
   * Returns the function that retries a failed call. A socket or timer reports the failure, but the next
   * attempt must inherit the first one's token, deadline, signal and trace.
   *
   * Do not inline this or `#createRedirectCheck`. V8 allocates a function literal that is assigned to a
   * property in its old generation, where it keeps the call's arguments until a full collection. Batches then
   * take a quarter longer.
   */
  #recovery(call: Call, attempt: Attempt): (error: unknown) => Promise<unknown> {
    return (error) =>
      resumeAs(call.outer, () => this.#again(error, annotatedAs(call, attempt), call.references))
  }

  #callOf(channel: Channel, { method, args, options }: Request): Call {
    const call = callOf(this.#target, method, args, options)
    call.idempotent = options.idempotent ?? this.#isIdempotent(channel, method)
    call.elsewhere = this.#instances.several
    if (!channel.connected) call.hurried = this.#hurry(channel, options)
    call.inSession = this.#isInSession(channel)
    return call
  }

  #hurry(channel: Channel, { retries }: CallOptions): () => boolean {
    return () => (retries === 0 && channel.isDraining) || this.#instances.findsOthers?.(channel) === true
  }

  /**
   * Whether the interface keeps session state for this client. Throws {@link SessionExpired} once if that
   * state was lost.
   */
  #isInSession(channel: Channel): boolean {
    const { several, inSession } = this.#instances
    const isKept = !several && (inSession ?? channel.meta(this.#interface)?.session === true)
    const isSame = this.#session === -1 || (this.#session === channel.session && this.#latest === channel)
    this.#isCalledIn(channel)
    if (isKept && !isSame) throw sessionExpired()
    return isKept
  }

  #isCalledIn(channel: Channel): void {
    this.#session = channel.session
    this.#latest = channel
  }

  #isIdempotent(channel: Channel, method: string): boolean {
    return method.startsWith('.') || channel.meta(this.#interface)?.idempotent.has(method) === true
  }

  #withHooks(request: Request): Promise<unknown> {
    const { method, args, options } = request
    const outgoing: OutgoingCall = { interface: this.#interface, method, args, options }
    const make = (): Promise<unknown> => this.#begin(request).result
    const all = this.#instances.hooks.reduceRight<() => Promise<unknown>>(
      (inner, hook) => async () => hook(outgoing, inner),
      make,
    )
    return all()
  }

  /**
   * Retries a call that was not executed or is idempotent. It tries other instances first, then the daemon's
   * successor.
   */
  async #again(error: unknown, attempt: Attempt, sent: SentReferences | undefined): Promise<unknown> {
    const { channel } = attempt
    const request = isRefusal(error) ? renewed(attempt.request) : attempt.request
    if (error instanceof SessionExpired) this.#isCalledIn(channel)
    const { retries = { tried: new Set(), left: request.options.retries ?? RETRIES } } = attempt
    if (retries.left <= 0 || !this.#mayRetry(error, channel, request)) return asCalled(error)
    retries.tried.add(channel)
    const next = await this.#next(error, request, retries)
    if (!next || performance.now() >= request.deadline || sent?.isIntact === false) return asCalled(error)
    return this.#attempt(next, withTimeLeft(request), retries).result
  }

  /** Resolves to the channel for the next attempt, or to null if there is none. */
  async #next(error: unknown, request: Request, retries: Retries): Promise<Channel | null> {
    const { tried } = retries
    const isMoved = isInterrupted(error) && !this.#instances.isImpatient
    // A call that was not executed because its daemon shut down or disconnected does not use up a retry
    if (!isMoved || error instanceof ConnectionLost) retries.left--
    const other = await this.#instances.pick(tried)
    if (other && !tried.has(other)) return other
    if (!isMoved && !(await roomIn(error, request))) return null
    tried.clear()
    return this.#instances.pick(tried)
  }

  #mayRetry(error: unknown, channel: Channel, { method, options }: Request): boolean {
    if (options.signal?.aborted) return false
    if (error instanceof ServiceNotAvailable || isRefusal(error)) return true
    return error instanceof ConnectionLost && (options.idempotent ?? this.#isIdempotent(channel, method))
  }

  #nobody(): ServiceNotAvailable {
    return new ServiceNotAvailable(`No service provides ${this.#interface} at present`)
  }

  async #channel(): Promise<Channel> {
    const channel = await this.#instances.pick(NONE)
    if (!channel) throw this.#nobody()
    return channel
  }

  batch(calls: Batch['calls'], options: BatchOptions, stop: boolean): Promise<unknown> {
    const request = { ...requestOf('', [], options), batch: { calls, stop } }
    const { result } = this.#begin(request)
    if (options.oneway) this.#instances.outbox.add(result)
    return result
  }

  cast(method: string, args: Arguments, options: CallOptions): Promise<unknown> | undefined {
    const picked = this.#instances.pick(NONE)
    if (!(picked instanceof Promise)) return this.#cast(picked, method, args, options)
    // Wait for the channel like other calls, so that they keep their order
    const channel = limited(picked, Number.POSITIVE_INFINITY, undefined)
    const sent = channel.then((each) => [this.#cast(each, method, args, options)])
    void this.#instances.outbox.addCast(sent)
    return Reply.optional(sent.then(([delivery]) => delivery))
  }

  #cast(
    channel: Channel | null,
    method: string,
    args: Arguments,
    options: CallOptions,
  ): Promise<unknown> | undefined {
    const { outbox } = this.#instances
    let link: Link
    try {
      if (!channel) throw this.#nobody()
      options.sentTo?.(channel.endpoint)
      link = channel.link
    } catch (error) {
      return outbox.addCast(Promise.reject(error as Error))
    }
    if (channel.isUsable && link.cast(callOf(this.#target, method, args, options))) return undefined
    const { once, batch } = asOnewayBatch(method, args, options)
    const request = { ...requestOf('', [], once), batch }
    const call = callOf(this.#target, '', [], once)
    call.hurried = this.#hurry(channel, options)
    call.recover = this.#recovery(call, { channel, request, retries: undefined })
    return outbox.addCast(link.start(call, batch).result)
  }

  async ping({ timeout = 5000 }: CallOptions): Promise<number> {
    return (await this.#channel()).link.ping(timeout)
  }

  introspect(options: CallOptions): Promise<Introspection> {
    return this.call('introspect', [], { ...options, idempotent: true }).result as Promise<Introspection>
  }

  /** Does nothing. Connections belong to the {@link Context}, and other proxies may use them. */
  release(): void {
    // A proxy of an interface holds no resources
  }
}
