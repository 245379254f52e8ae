import { setTimeout } from 'node:timers/promises'
import { Busy, ConnectionLost, ServiceNotAvailable, SessionExpired } from '../common/errors.ts'
import { LONGEST_TIMER } from '../common/timer.ts'
import type { Introspection } from '../interface/introspection.ts'
import type { Arguments } from '../interface/invoke.ts'
import { isCallingTraced, traceCall } from '../interface/tracing.ts'
import { asCalled, isRefusal } from '../protocol/error-codec.ts'
import { isInterrupted } from '../session/interruption.ts'
import type { Link } from '../session/link.ts'
import type { Batch, Call } from '../session/outgoing-call.ts'
import { sessionExpired } from '../session/pending-calls.ts'
import type { BatchOptions, CallOptions, Route, Sent } from '../session/route.ts'
import type { Channel } from './channel.ts'
import type { Instances, OutgoingCall } from './instances.ts'
import { limited } from './lazy-route.ts'
import { callOf, LinkRoute } from './link-route.ts'

const RETRIES = 2
const NONE: ReadonlySet<Channel> = new Set()
const TIMEOUT = 5000

/** A call, however often it is tried. */
interface Request {
  readonly method: string
  readonly args: Arguments
  readonly options: CallOptions
  /** When nobody waits any more, as `performance.now()` counts. */
  readonly deadline: number
  /** Many calls in the place of one. */
  readonly batch?: Batch
}

function requestOf(method: string, args: Arguments, options: CallOptions): Request {
  return { method, args, options, deadline: performance.now() + (options.timeout ?? TIMEOUT) }
}

/** Waits for as long as who is busy has said; false when nobody has, or the call would be over by then. */
async function roomIn(error: unknown, { options, deadline }: Request): Promise<boolean> {
  const retry = error instanceof Busy ? error.retry : undefined
  if (retry === undefined || performance.now() + retry >= deadline) return false
  // Who has cancelled the call is told so when it is tried again
  await setTimeout(Math.min(retry, LONGEST_TIMER), undefined, { signal: options.signal }).catch(
    () => undefined,
  )
  return true
}

/** A way to an interface: of one daemon, or of whichever provides it. */
export class ServiceRoute implements Route {
  readonly #interface: string
  readonly #target: { interface: string }
  readonly #instances: Instances
  /** In which session of which connection the interface was called last; -1 before that. */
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

  call(method: string, args: Arguments, options: CallOptions): Sent {
    const request = requestOf(method, args, options)
    if (this.#instances.hooks.length > 0 || isCallingTraced())
      return { result: this.#hooked(request), pipe: null }
    const first = this.#instances.pick(NONE)
    if (first instanceof Promise || first === null)
      return { result: this.#attempts(request, first), pipe: null }
    return this.#first(first, request)
  }

  /** The first attempt is made at once, so that calls go out in their order. */
  #first(channel: Channel, request: Request): Sent {
    let link: Link
    let made: Call
    try {
      link = channel.link
      made = this.#callOf(channel, request)
    } catch (error) {
      const isElsewhere = error instanceof ServiceNotAvailable
      const result = isElsewhere ? this.#again(error, channel, request) : Promise.reject(error as Error)
      return { result, pipe: null }
    }
    made.recover = (error) => this.#again(error, channel, request)
    const { id, result } = link.call(made)
    return { result, pipe: new LinkRoute(link, { on: id }) }
  }

  #callOf(channel: Channel, { method, args, options }: Request): Call {
    const call = callOf(this.#target, method, args, options)
    call.idempotent = options.idempotent ?? this.#isIdempotent(channel, method)
    call.elsewhere = this.#instances.several
    if (!channel.connected) call.hurried = () => this.#isHurried(channel, options)
    call.inSession = this.#isInSession(channel)
    return call
  }

  #isHurried(channel: Channel, { retries }: CallOptions): boolean {
    return (retries === 0 && channel.isDraining) || this.#instances.findsOthers?.(channel) === true
  }

  /** Whether the interface keeps something for us. Throws {@link SessionExpired} when it did, and that is gone: once. */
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

  #hooked(request: Request): Promise<unknown> {
    const { method, args, options } = request
    const about = { interface: this.#interface, method, args, trace: options.trace }
    return traceCall(about, (trace) =>
      this.#withHooks(trace ? { ...request, options: { ...options, trace } } : request),
    )
  }

  #withHooks(request: Request): Promise<unknown> {
    const { method, args, options } = request
    const outgoing: OutgoingCall = { interface: this.#interface, method, args, options }
    const make = (): Promise<unknown> => this.#attempts(request, this.#instances.pick(NONE))
    const all = this.#instances.hooks.reduceRight<() => Promise<unknown>>(
      (inner, hook) => async () => hook(outgoing, inner),
      make,
    )
    return all()
  }

  async #attempts(request: Request, picked: Channel | null | Promise<Channel | null>): Promise<unknown> {
    const { options, deadline } = request
    const channel = await (picked instanceof Promise
      ? limited(picked, options.timeout ?? TIMEOUT, options.signal)
      : picked)
    if (!channel) throw this.#nobody()
    const left = { ...request, options: { ...options, timeout: deadline - performance.now() } }
    try {
      return await this.#send(channel, picked instanceof Promise ? left : request)
    } catch (error) {
      return this.#again(error, channel, request)
    }
  }

  #send(channel: Channel, request: Request): Promise<unknown> {
    const { link } = channel
    return link.call(this.#callOf(channel, request), request.batch).result
  }

  /** Tries again when nothing was done, or when it may be done twice: at other instances first, then at a successor. */
  async #again(error: unknown, first: Channel, request: Request): Promise<unknown> {
    if (error instanceof SessionExpired) this.#isCalledIn(first)
    const { options, deadline } = request
    const tried = new Set([first])
    let [last, channel] = [error, first]
    for (let left = options.retries ?? RETRIES; left > 0 && this.#mayRetry(last, channel, request); ) {
      const isMoved = isInterrupted(last) && !this.#instances.isImpatient
      // A call that was not made because its daemon went away has not used an attempt
      if (!isMoved || last instanceof ConnectionLost) left--
      let next = await this.#instances.pick(tried)
      if ((!next || tried.has(next)) && (isMoved || (await roomIn(last, request)))) {
        tried.clear()
        next = await this.#instances.pick(tried)
      }
      const timeout = deadline - performance.now()
      if (!next || tried.has(next) || timeout <= 0) break
      tried.add(next)
      channel = next
      try {
        return await this.#send(next, { ...request, options: { ...options, timeout } })
      } catch (problem) {
        last = problem
      }
    }
    return asCalled(last)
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

  batch(calls: Batch['calls'], options: CallOptions, stop: boolean): Promise<unknown> {
    const request = { ...requestOf('', [], options), batch: { calls, stop } }
    return this.#attempts(request, this.#instances.pick(NONE))
  }

  cast(method: string, args: Arguments, options: CallOptions): void {
    const picked = this.#instances.pick(NONE)
    if (picked instanceof Promise)
      this.#instances.outbox.add(picked.then((each) => this.#cast(each, method, args, options)))
    else this.#cast(picked, method, args, options)
  }

  /** Without a connection it is a one-way batch, which the daemon confirms before it makes the call. So it can be sent again, like any call. */
  #cast(channel: Channel | null, method: string, args: Arguments, options: CallOptions): void {
    const { outbox } = this.#instances
    // As with any lost one-way call, the caller gets no error
    if (!channel || channel.isClosed) {
      outbox.add(Promise.reject(this.#nobody()))
      return
    }
    const { link } = channel
    if (channel.isUsable && link.cast(callOf(this.#target, method, args, options))) return
    const once: BatchOptions = { ...options, oneway: true, idempotent: false }
    const request = { ...requestOf('', [], once), batch: { calls: [{ method, args }], stop: false } }
    const call = callOf(this.#target, '', [], once)
    call.hurried = () => this.#isHurried(channel, options)
    call.recover = (error) => this.#again(error, channel, request)
    outbox.add(link.start(call, request.batch).result)
  }

  async ping({ timeout = 5000 }: CallOptions): Promise<number> {
    return (await this.#channel()).link.ping(timeout)
  }

  introspect(options: CallOptions): Promise<Introspection> {
    return this.call('introspect', [], { ...options, idempotent: true }).result as Promise<Introspection>
  }

  /** Connections belong to the {@link Context}, and others may use them. */
  release(): void {
    // Nothing is kept for a proxy of an interface
  }
}
