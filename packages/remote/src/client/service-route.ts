import { Busy, ConnectionLost, ServiceNotAvailable, SessionExpired } from '../common/errors.ts'
import { pause, withTimeout } from '../common/waiting.ts'
import { restoreCall } from '../interface/call-context.ts'
import type { Introspection } from '../interface/introspection.ts'
import type { Arguments } from '../interface/invoke.ts'
import { isRefusal, rejectWithCallerStack } from '../protocol/error-codec.ts'
import { isInterrupted } from '../session/interruption.ts'
import type { Link } from '../session/link.ts'
import type { Batch, LinkCall } from '../session/outgoing-call.ts'
import { releaseReceived } from '../session/references/received-references.ts'
import type { SentReferences } from '../session/references/sent-references.ts'
import { Reply } from '../session/reply.ts'
import {
  type BatchOptions,
  type Callee,
  type CallOptions,
  DEFAULT_TIMEOUT_MS,
  type Route,
  type RoutedCall,
} from '../session/route.ts'
import { refusedBatches } from '../session/settle.ts'
import type { Channel } from './channel.ts'
import type { Instances, OutgoingCall } from './instances.ts'
import { asOnewayBatch, createLinkCall, LinkRoute } from './link-route.ts'
import { SessionCheck } from './session-check.ts'

const DEFAULT_RETRIES = 2
const NO_CHANNELS: ReadonlySet<Channel> = new Set()

/** The parts of a call that all its attempts share. */
interface CallRequest {
  readonly method: string
  readonly args: Arguments
  readonly options: BatchOptions
  /** The time at which the caller stops waiting, from `performance.now()`. */
  readonly deadline: number
  /** The calls, if the request is a batch. */
  readonly batch?: Batch
}

/** An attempt that has failed. */
interface FailedAttempt {
  readonly channel: Channel
  readonly request: CallRequest
  /** The state of the retries, which a first attempt may lack. */
  readonly retries: RetryState | undefined
}

/** The channels that a call has tried, and its remaining retries. */
interface RetryState {
  readonly tried: Set<Channel>
  left: number
  hasRetried: boolean
}

function createRetryState({ options }: CallRequest): RetryState {
  return { tried: new Set(), left: options.retries ?? DEFAULT_RETRIES, hasRetried: false }
}

function createRequest(method: string, args: Arguments, options: BatchOptions): CallRequest {
  return { method, args, options, deadline: performance.now() + (options.timeout ?? DEFAULT_TIMEOUT_MS) }
}

function withTimeLeft(request: CallRequest): CallRequest {
  if (request.options.isCast) return request
  return { ...request, options: { ...request.options, timeout: request.deadline - performance.now() } }
}

/**
 * Restarts the timeout of a one-way call that a daemon has refused, so that the time spent waiting for that
 * daemon does not count. Returns other requests unchanged.
 */
function restartCastTimeout(request: CallRequest): CallRequest {
  return request.options.isCast ? { ...request, ...createRequest('', [], request.options) } : request
}

/**
 * Copies the `annotated` callback of a failed call into the request for its retry. That callback is bound to
 * the caller's async context, unlike the one in the original options.
 */
function inheritAnnotated({ annotated }: LinkCall, attempt: FailedAttempt): FailedAttempt {
  const { request } = attempt
  return annotated
    ? { ...attempt, request: { ...request, options: { ...request.options, annotated } } }
    : attempt
}

/**
 * Waits for the retry delay of a `Busy` error. Resolves to false if there is no delay, or if the call would
 * time out first.
 */
async function waitForRetryDelay(error: unknown, { options, deadline }: CallRequest): Promise<boolean> {
  const retry = error instanceof Busy ? error.retry : undefined
  if (retry === undefined || performance.now() + retry >= deadline) return false
  // If the call is cancelled meanwhile, the next attempt reports that
  await pause(retry, options.signal)
  return true
}

/** Resolves to null at the call's deadline, and rejects as soon as the call is cancelled. */
function limitToCall(
  picked: Promise<Channel | null>,
  { options, deadline }: CallRequest,
): Promise<Channel | null> {
  return withTimeout(picked, Math.max(0, deadline - performance.now()), options.signal).catch(
    (error: unknown) => {
      if (error instanceof ServiceNotAvailable) return null
      throw error
    },
  )
}

/** Settles a call that is not retried. A batch whose calls were all refused reports their outcomes. */
function giveUp(error: unknown): unknown {
  return refusedBatches.get(error as object) ?? rejectWithCallerStack(error)
}

/** A route to an interface, at one daemon or at any daemon that provides it. */
export class ServiceRoute implements Route {
  readonly #interface: string
  readonly #target: { interface: string }
  readonly #instances: Instances
  readonly #session: SessionCheck

  constructor(name: string, instances: Instances) {
    this.#interface = name
    this.#target = { interface: name }
    this.#instances = instances
    this.#session = new SessionCheck(name, instances)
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

  call(method: string, args: Arguments, options: CallOptions): RoutedCall {
    const request = createRequest(method, args, options)
    if (this.#instances.hooks.length > 0) return { result: this.#runHooks(request), pipe: null }
    return this.#startFirstAttempt(request)
  }

  /**
   * Starts the first attempt. If an instance is known, it does so synchronously, so that calls are sent in
   * order.
   */
  #startFirstAttempt(request: CallRequest): RoutedCall {
    const channel = this.#instances.pick(NO_CHANNELS, request.options.timeout)
    if (channel instanceof Promise) return { result: this.#startWhenPicked(channel, request), pipe: null }
    return channel
      ? this.#startAttempt(channel, request)
      : { result: rejectWithCallerStack(this.#createNoServiceError()), pipe: null }
  }

  async #startWhenPicked(picked: Promise<Channel | null>, request: CallRequest): Promise<unknown> {
    const { timeout = DEFAULT_TIMEOUT_MS, signal } = request.options
    const channel = await withTimeout(picked, timeout, signal)
    if (!channel) throw this.#createNoServiceError()
    return this.#startAttempt(channel, withTimeLeft(request)).result
  }

  #startAttempt(channel: Channel, request: CallRequest, retries?: RetryState): RoutedCall {
    let link: Link
    let call: LinkCall
    request.options.sentTo?.(channel.endpoint)
    try {
      link = channel.link
      call = this.#prepareCall(channel, request)
    } catch (error) {
      return { result: this.#retry(error, { channel, request, retries }, undefined), pipe: null }
    }
    call.recover = this.#createRetryHandler(call, { channel, request, retries })
    const { id, result } = link.startCall(call, request.batch)
    return { result, pipe: new LinkRoute(link, { on: id }) }
  }

  /**
   * Returns the function that retries a failed call. Failures are reported by a socket or timer, outside the
   * caller's async context. The function restores that context, so that the retry inherits the same token,
   * deadline, signal and trace as the first attempt.
   *
   * Do not inline this method or `#createRedirectCheck`. If a function literal is assigned directly to a
   * property, V8 allocates it in the old generation. There it keeps the call's arguments alive until a full
   * garbage collection, which makes batches take 25% longer.
   */
  #createRetryHandler(call: LinkCall, attempt: FailedAttempt): (error: unknown) => Promise<unknown> {
    return (error) =>
      restoreCall(call.outer, () => this.#retry(error, inheritAnnotated(call, attempt), call.references))
  }

  #prepareCall(channel: Channel, { method, args, options }: CallRequest): LinkCall {
    const call = createLinkCall(this.#target, method, args, options)
    call.idempotent = options.idempotent ?? this.#isIdempotent(channel, method)
    call.canUseOthers = this.#instances.hasSeveral
    if (!channel.isConnected) call.shouldRedirect = this.#createRedirectCheck(channel, options)
    call.inSession = this.#session.checkCall(channel)
    return call
  }

  #createRedirectCheck(channel: Channel, { retries }: CallOptions): () => boolean {
    return () => (retries === 0 && channel.isDraining) || this.#instances.canRedirect?.(channel) === true
  }

  #isIdempotent(channel: Channel, method: string): boolean {
    return method.startsWith('.') || channel.meta(this.#interface)?.idempotent.has(method) === true
  }

  #runHooks(request: CallRequest): Promise<unknown> {
    const { method, args, options } = request
    const outgoing: OutgoingCall = { interface: this.#interface, method, args, options }
    const attempts: Promise<unknown>[] = []
    const make = (): Promise<unknown> => {
      const { result } = this.#startFirstAttempt(request)
      attempts.push(result)
      return result
    }
    const callWithHooks = this.#instances.hooks.reduceRight<() => Promise<unknown>>(
      (inner, hook) => async () => hook(outgoing, inner),
      make,
    )
    return callWithHooks().catch((error: unknown) => {
      // If a hook has thrown after the call, the program never gets the result
      for (const each of attempts) each.then(releaseReceived, () => undefined)
      throw error
    })
  }

  /**
   * Retries a failed call if that is safe, which means that it was not executed or is idempotent. Other
   * instances are tried first, and then a new daemon at the same address.
   */
  async #retry(error: unknown, attempt: FailedAttempt, sent: SentReferences | undefined): Promise<unknown> {
    const { channel } = attempt
    const request = isRefusal(error) ? restartCastTimeout(attempt.request) : attempt.request
    if (error instanceof SessionExpired) this.#session.remember(channel)
    const { retries = createRetryState(request) } = attempt
    if (retries.left <= 0 || !this.#mayRetry(error, channel, request)) return giveUp(error)
    retries.tried.add(channel)
    retries.hasRetried = true
    const next = await limitToCall(this.#pickNextChannel(error, request, retries), request)
    if (!next || performance.now() >= request.deadline || sent?.canResend === false) return giveUp(error)
    return this.#startAttempt(next, withTimeLeft(request), retries).result
  }

  /** Resolves to the channel for the next attempt, or to null if there is none. */
  async #pickNextChannel(error: unknown, request: CallRequest, retries: RetryState): Promise<Channel | null> {
    const { tried } = retries
    const isMoved = isInterrupted(error) && !this.#instances.hasFallback
    // A call that was not executed because its daemon shut down or disconnected does not use up a retry
    if (!isMoved || error instanceof ConnectionLost) retries.left--
    const otherChannel = await this.#instances.pick(tried)
    if (otherChannel && !tried.has(otherChannel)) return otherChannel
    if (!isMoved && !(await waitForRetryDelay(error, request))) return null
    tried.clear()
    return this.#instances.pick(tried)
  }

  #mayRetry(error: unknown, channel: Channel, { method, options }: CallRequest): boolean {
    if (options.signal?.aborted) return false
    if (error instanceof ServiceNotAvailable || isRefusal(error)) return true
    return error instanceof ConnectionLost && (options.idempotent ?? this.#isIdempotent(channel, method))
  }

  #createNoServiceError(): ServiceNotAvailable {
    return new ServiceNotAvailable(`No service provides ${this.#interface} at present`)
  }

  async #pickChannel(timeout: number): Promise<Channel> {
    const channel = await this.#instances.pick(NO_CHANNELS, timeout)
    if (!channel) throw this.#createNoServiceError()
    return channel
  }

  batch(calls: Batch['calls'], options: BatchOptions, stop: boolean): Promise<unknown> {
    const request = { ...createRequest('', [], options), batch: { calls, stop } }
    const { result } = this.#startFirstAttempt(request)
    if (options.oneway) this.#instances.outbox.add(result)
    return result
  }

  cast(method: string, args: Arguments, options: CallOptions): Promise<unknown> | undefined {
    const picked = this.#instances.pick(NO_CHANNELS, options.timeout)
    if (!(picked instanceof Promise)) return this.#castOn(picked, method, args, options)
    // Wait for the channel as two-way calls do, so that all calls are sent in the order in which they were
    // made
    const channel = withTimeout(picked, Number.POSITIVE_INFINITY, undefined)
    const queuedCast = channel.then((each) => [this.#castOn(each, method, args, options)])
    void this.#instances.outbox.addCast(queuedCast)
    return Reply.optional(queuedCast.then(([delivery]) => delivery))
  }

  #castOn(
    channel: Channel | null,
    method: string,
    args: Arguments,
    options: CallOptions,
  ): Promise<unknown> | undefined {
    const { outbox } = this.#instances
    let link: Link
    try {
      if (!channel) throw this.#createNoServiceError()
      options.sentTo?.(channel.endpoint)
      link = channel.link
    } catch (error) {
      return outbox.addCast(Promise.reject(error as Error))
    }
    // If the interface was withdrawn, use a batch, whose refusal makes the call move to another instance
    const canCast = channel.isUsable && channel.meta(this.#interface)?.withdrawn !== true
    if (canCast && link.cast(createLinkCall(this.#target, method, args, options)))
      return void this.#session.checkCast(channel)
    const { once, batch } = asOnewayBatch(method, args, options)
    const request = { ...createRequest('', [], once), batch }
    const call = createLinkCall(this.#target, '', [], once)
    call.shouldRedirect = this.#createRedirectCheck(channel, options)
    const retries = createRetryState(request)
    call.recover = this.#createRetryHandler(call, { channel, request, retries })
    const { result } = link.startCallOrThrow(call, batch)
    // The session of a queued call is known only once it has been delivered. A retry checks the session itself
    void result.then(
      () => retries.hasRetried || this.#session.checkCast(channel),
      () => undefined,
    )
    return outbox.addCast(result)
  }

  async ping({ timeout = DEFAULT_TIMEOUT_MS }: CallOptions): Promise<number> {
    return (await this.#pickChannel(timeout)).link.ping(timeout)
  }

  introspect(options: CallOptions): Promise<Introspection> {
    return this.call('introspect', [], { ...options, idempotent: true }).result as Promise<Introspection>
  }

  /** Does nothing. Connections belong to the {@link Context}, and other proxies may use them. */
  release(): void {
    // A proxy of an interface holds no resources
  }
}
