import { AsyncLocalStorage } from 'node:async_hooks'
import { randomUUID } from 'node:crypto'
// `performance` is imported, because the global is a getter that takes as long as reading the clock
import { performance } from 'node:perf_hooks'
import type { AsyncScope } from '../common/async-scope.ts'
import { Cancelled, Timeout } from '../common/errors.ts'
import { setLongTimeout } from '../common/timer.ts'
import type { DrainState } from './draining.ts'
import { retireInstance } from './instance-lifetime.ts'
import { type Resource, releaseResources, type SessionState } from './session-store.ts'
import { type TraceContext, type TraceFields, toTrace } from './trace-context.ts'

/** The identity of a caller. */
export interface Caller {
  /** The public key of the caller, if CURVE has authenticated it. */
  readonly key: string | null
  /** The authentication token that arrived with the call, in the extension `org.pycom.auth`. */
  readonly token: string | null
  /**
   * The network address from which the session was opened, such as `'10.0.0.2'`. Known only for callers that
   * have a key and use ZeroJSON 2.0.
   */
  readonly address: string | null
}

/**
 * The identity of a caller, from the authenticator or else from the daemon's copy of the caller's
 * certificate.
 */
export interface User {
  /** The user name; empty if the certificate has only roles. */
  readonly name: string
  /** The roles, which a daemon's rules can match. */
  readonly roles: readonly string[]
}

/** The data that a call sends back besides its result. */
export interface CallReply {
  /**
   * Named values, which are passed to the caller's `annotated` function. A generator's annotations are sent
   * with its next item.
   */
  readonly annotations: Record<string, unknown>
}

/** The object that is responsible for closing the streams in a call's arguments and result. */
export interface CallOwner {
  /** Takes ownership of the streams in a method's result. Used for a result that is not sent at once. */
  keepResult(value: unknown): void
  /** Ends the streams in the call's arguments. */
  abortUploads(reason: Error): void
}

const NO_ANNOTATIONS: Readonly<Record<string, unknown>> = Object.freeze({})

/** Returns the error for a call that timed out before it started. */
export function createEarlyTimeout(): Timeout {
  return new Timeout('The call timed out before it started')
}

/** Information about the running call. {@link current} returns it. */
export class CallContext {
  /** The peer that made the call. */
  readonly caller: Caller
  /** Named values that the caller sent with the call. */
  readonly annotations: Readonly<Record<string, unknown>>
  /** The trace that the call is part of, if its caller sent one. */
  readonly trace: TraceContext | undefined
  /**
   * The async context in which the method ran, as set up by hooks. Functions, objects and streams that the
   * method returns run in this context too. @internal
   */
  declare scope?: AsyncScope
  /**
   * Whether this is a one-way call. Calls made from it do not inherit {@link signal}, because they must
   * continue if the caller disconnects. @internal
   */
  declare isOneway?: true
  readonly #traceFields: TraceFields | undefined
  readonly #id: number | undefined
  readonly #store: SessionState
  readonly #draining: DrainState | undefined
  /** The deadline on the clock of `performance.now()`, which changes of the system clock do not affect. */
  #monotonicDeadline: number
  #deadline: number | undefined
  #isAwaited = true
  #isOver = false
  #isCleanup = false
  #correlationId: string | undefined
  #user: User | null = null
  #controller: AbortController | null = null
  #endingController: AbortController | null = null
  #nestedController: AbortController | null = null
  #owner: CallOwner | undefined
  /** Whether the call has ended, but a stream that it has returned is still open. */
  #isStreaming = false
  #timer: NodeJS.Timeout | undefined
  #releaseCallbacks: (() => void)[] = []
  #reply: CallReply | undefined
  #abortReason: Error | undefined
  /** The listeners for errors in streams that the call has returned. */
  #streamErrorListeners: ((error: unknown) => void)[] | undefined

  /** @internal */
  constructor(options: {
    id?: number | undefined
    caller: Caller
    /** How many more milliseconds the caller waits. Default: no limit. */
    timeLeft?: number | undefined
    store: SessionState
    draining?: DrainState | undefined
    correlationId?: string | undefined
    annotations?: Readonly<Record<string, unknown>> | undefined
    trace?: TraceFields | undefined
  }) {
    this.caller = options.caller
    this.#monotonicDeadline =
      options.timeLeft === undefined ? Number.POSITIVE_INFINITY : performance.now() + options.timeLeft
    this.#correlationId = options.correlationId
    this.annotations = options.annotations ?? NO_ANNOTATIONS
    this.trace = toTrace(options.trace)
    this.#traceFields = options.trace
    this.#id = options.id
    this.#store = options.store
    this.#draining = options.draining
  }

  /** The W3C Baggage that the caller sent, with or without a {@link trace}: `tenant=acme,plan=free`. */
  get baggage(): string | undefined {
    return this.#traceFields?.baggage
  }

  /** The trace context and baggage that nested calls inherit from this call. @internal */
  get traceFields(): TraceFields | undefined {
    return this.#traceFields
  }

  /**
   * The time at which the caller stops waiting, on the scale of `Date.now()`. It is Infinity without a
   * timeout, and after the reply was sent.
   */
  get deadline(): number {
    if (this.#monotonicDeadline === Number.POSITIVE_INFINITY) return this.#monotonicDeadline
    this.#deadline ??= Date.now() + Math.ceil(this.#monotonicDeadline - performance.now())
    return this.#deadline
  }

  /**
   * Returns the id that the caller gave this call, or undefined if the call belongs to another session than
   * `store`. @internal
   */
  idIn(store: SessionState): number | undefined {
    return store === this.#store ? this.#id : undefined
  }

  /** Whether the caller is waiting for the reply. @internal */
  get isAwaited(): boolean {
    return this.#isAwaited
  }

  /** Whether the call has ended. @internal */
  get isOver(): boolean {
    return this.#isOver
  }

  /**
   * Whether remote calls made by this call's method inherit this call's deadline and signal. False for
   * one-way calls and during cleanup. Also false once this call has ended, because the method's timers
   * and promises can continue to run in this context. @internal
   */
  get limitsNestedCalls(): boolean {
    return !this.#isOver && !this.isOneway && !this.#isCleanup
  }

  /** The id shared by all calls that result from the same original call. */
  get correlationId(): string {
    this.#correlationId ??= randomUUID()
    return this.#correlationId
  }

  /**
   * The user that the caller's token identifies. Without one, it is the user named in the caller's
   * certificate in the daemon's `clients`. Null for an anonymous caller.
   */
  get user(): User | null {
    return this.#user
  }

  /** @internal */
  identify(user: User | null): void {
    this.#user = user
  }

  /** Data to send to the caller with the result or error. */
  get reply(): CallReply {
    this.#reply ??= { annotations: Object.create(null) as Record<string, unknown> }
    return this.#reply
  }

  /** The annotations of the reply; undefined if there are none. @internal */
  get replyAnnotations(): Readonly<Record<string, unknown>> | undefined {
    const annotations = this.#reply?.annotations
    return annotations && Object.keys(annotations).length > 0 ? annotations : undefined
  }

  /**
   * Returns {@link replyAnnotations} and removes them, so that the next item of a stream has its own.
   * @internal
   */
  takeReplyAnnotations(): Readonly<Record<string, unknown>> | undefined {
    const annotations = this.replyAnnotations
    if (!annotations) return undefined
    const copy = { ...annotations }
    for (const name of Object.keys(copy)) Reflect.deleteProperty(annotations, name)
    return copy
  }

  /** Named values that are kept until the caller's session ends. */
  get session(): Map<string, unknown> {
    return this.#store.values
  }

  /**
   * Discards the caller's state, for example on logout: it empties {@link session}, releases tracked
   * resources, and disposes of the session's instances once they are unused. The connection stays open, and
   * the next call starts with a new state.
   */
  endSession(): void {
    const { values, resources, instances } = this.#store
    const [trackedResources, usedInstances] = [[...resources], [...instances.values()]]
    for (const each of [values, resources, instances]) each.clear()
    void releaseResources(trackedResources)
    for (const each of usedInstances) retireInstance(each)
  }

  /**
   * A signal that is aborted when:
   * - the call times out
   * - the caller cancels the call, closes its context or stops reading the returned stream early
   * - the caller was killed or has lost its connection, and the daemon's `linger` has expired
   */
  get signal(): AbortSignal {
    this.#controller ??= this.#createController()
    return this.#controller.signal
  }

  /**
   * The signal that nested calls inherit. Unlike {@link signal}, it is never aborted after this call has
   * ended. So closing a returned stream does not cancel nested calls that are still running. @internal
   */
  get nestedSignal(): AbortSignal {
    this.#nestedController ??= this.#createController()
    return this.#nestedController.signal
  }

  #createController(): AbortController {
    const controller = new AbortController()
    if (this.#abortReason !== undefined) controller.abort(this.#abortReason)
    else if (this.#monotonicDeadline !== Number.POSITIVE_INFINITY && !this.#timer) this.#startDeadlineTimer()
    return controller
  }

  /**
   * A signal that is aborted whenever {@link signal} is, and also when the daemon starts to shut down. Use it
   * to stop streams and calls that never end by themselves. Otherwise the shutdown waits for them.
   */
  get ending(): AbortSignal {
    // This signal needs its own controller, because the shutdown must not abort `signal`. If it did, a stream
    // that stops on `signal` would end early, and its reader would take it for complete
    if (this.#endingController) return this.#endingController.signal
    this.#endingController = new AbortController()
    if (this.signal.aborted) this.#endingController.abort(this.signal.reason)
    else if (!this.#isOver || this.#isStreaming) this.#draining?.abortOnDrain(this.#endingController)
    return this.#endingController.signal
  }

  #startDeadlineTimer(): void {
    const deadline = this.#monotonicDeadline
    const onTimeout = (): void =>
      deadline < this.#monotonicDeadline
        ? this.#startDeadlineTimer()
        : this.abort(new Timeout('The call timed out'))
    this.#timer = setLongTimeout(this.remaining, onTimeout).unref()
  }

  /** Extends the deadline to at least `time` milliseconds from now, unless the call was aborted. @internal */
  extendDeadline(time: number): void {
    if (this.#abortReason !== undefined) return
    this.#monotonicDeadline = Math.max(this.#monotonicDeadline, performance.now() + time)
    this.#deadline = undefined
  }

  /** @internal */
  setOwner(owner: CallOwner): void {
    this.#owner = owner
  }

  /** The owner of the call's streams, until the call and those streams have ended. @internal */
  get owner(): CallOwner | undefined {
    return this.#owner
  }

  /** Why the call was aborted, if it was. @internal */
  get abortReason(): Error | undefined {
    return this.#abortReason
  }

  /** The reason of {@link signal}, if the call has timed out. @internal */
  get timeout(): Timeout | null {
    return this.#abortReason instanceof Timeout ? this.#abortReason : null
  }

  /** The number of milliseconds until the deadline; at least 0. */
  get remaining(): number {
    const deadline = this.#monotonicDeadline
    return deadline === Number.POSITIVE_INFINITY
      ? deadline
      : Math.max(0, Math.ceil(deadline - performance.now()))
  }

  /**
   * Throws if the call was cancelled or has timed out. Call it before starting a method that had to wait.
   * @internal
   */
  checkWanted(): void {
    if (!this.#isAwaited) return
    if (this.#abortReason !== undefined) throw this.#abortReason
    if (performance.now() >= this.#monotonicDeadline) throw createEarlyTimeout()
  }

  /** Releases a resource when the session ends, unless {@link untrack} is called before. */
  track(resource: Resource): void {
    this.#store.resources.add(resource)
  }

  /** Undoes {@link track}. */
  untrack(resource: Resource): void {
    this.#store.resources.delete(resource)
  }

  /** Adds a listener for errors that end a stream returned by this call. @internal */
  whenStreamFails(listener: (error: unknown) => void): void {
    this.#streamErrorListeners ??= []
    this.#streamErrorListeners.push(listener)
  }

  /** Notifies the listeners that a stream returned by this call has failed. @internal */
  streamFailed(error: unknown): void {
    for (const each of this.#streamErrorListeners ?? []) each(error)
  }

  /**
   * Creates a context with the same caller, session and trace, but without this call's deadline and signal.
   * It is for work that outlives the reply. @internal
   */
  derived(): CallContext {
    const context = new CallContext({
      caller: this.caller,
      store: this.#store,
      draining: this.#draining,
      correlationId: this.correlationId,
      annotations: this.annotations,
      trace: this.#traceFields,
    })
    context.identify(this.#user)
    context.#streamErrorListeners = this.#streamErrorListeners
    context.answered()
    return context
  }

  /**
   * Creates the context in which a stream's cleanup code runs. The context's signal is already aborted, but
   * remote calls made by that code do not inherit the signal. @internal
   */
  forCleanup(): CallContext {
    const context = this.derived()
    context.#isCleanup = true
    context.abort(this.#abortReason)
    return context
  }

  /** @internal */
  abort(reason: Error = new Cancelled('The caller has cancelled the call')): void {
    this.#abortReason ??= reason
    clearTimeout(this.#timer)
    this.#controller?.abort(reason)
    this.#endingController?.abort(reason)
    if (!this.#isOver) this.#nestedController?.abort(reason)
    this.#owner?.abortUploads(reason)
    this.#forgetEnding()
  }

  #forgetEnding(): void {
    if (this.#endingController) this.#draining?.forget(this.#endingController)
  }

  /** Adds a callback that runs when all references returned by this call have been released. @internal */
  afterwards(done: () => void): void {
    this.#releaseCallbacks.push(done)
  }

  /**
   * Removes and returns the callbacks that {@link afterwards} has added. The code that takes them must run
   * them. @internal
   */
  takeReleaseCallbacks(): readonly (() => void)[] {
    const callbacks = this.#releaseCallbacks
    if (callbacks.length > 0) this.#releaseCallbacks = []
    return callbacks
  }

  /** Removes the deadline, because the caller has its reply or wants none. @internal */
  answered(): void {
    this.#isAwaited = false
    this.#monotonicDeadline = Number.POSITIVE_INFINITY
    clearTimeout(this.#timer)
  }

  /**
   * Ends the call. In the state `streaming`, `signal` can still be aborted until {@link endStreams} is
   * called. @internal
   */
  end(state: 'complete' | 'streaming' = 'complete'): void {
    this.answered()
    this.#isOver = true
    this.#isStreaming = state === 'streaming'
    if (!this.#isStreaming) this.endStreams('complete')
    for (const each of this.takeReleaseCallbacks()) each()
  }

  /** Handles the end of the last stream that the call has returned. @internal */
  endStreams(end: 'complete' | 'cut'): void {
    this.#isStreaming = false
    // Drop the owner, which holds the call's arguments. Timers that the method has started keep this context
    // alive, and would otherwise keep the arguments alive, too
    this.#owner = undefined
    if (end === 'cut') this.abort()
    else this.#forgetEnding()
  }
}

const callStorage = new AsyncLocalStorage<CallContext>()

/**
 * Returns the context of the running call.
 *
 * @throws Error outside a call.
 */
export function current(): CallContext {
  const context = callStorage.getStore()
  if (!context) throw new Error('current() can only be used during a remote call')
  return context
}

/** Like {@link current}, but returns undefined outside a call. */
export function currentOrNone(): CallContext | undefined {
  return callStorage.getStore()
}

/**
 * Runs a function outside the current call. Use it for shared work, such as filling a cache, and for
 * background jobs. Otherwise, that work would be cancelled when the caller that started it cancels or
 * disconnects. It is not needed for work that starts after the call has ended.
 *
 * With `delegate`, the function's remote calls use the service's own token. To keep the caller's token, use
 * the call option `detached` instead.
 *
 * @returns What the function returns.
 */
export function outsideCalls<Result>(body: () => Result): Result {
  return callStorage.exit(body)
}

/** Runs a function as part of a call. */
export function runInCall<Result>(context: CallContext, body: () => Result): Result {
  return callStorage.run(context, body)
}

/** Runs a function as part of the given call, or outside any call if `context` is undefined. */
export function restoreCall<Result>(context: CallContext | undefined, body: () => Result): Result {
  if (context === callStorage.getStore()) return body()
  return context ? runInCall(context, body) : outsideCalls(body)
}
