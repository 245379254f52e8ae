// `performance` is imported, because the global is a getter that takes as long as reading the clock
import { performance } from 'node:perf_hooks'
import { Cancelled, Timeout } from '../common/errors.ts'
import { setLongTimeout } from '../common/timer.ts'
import type { DrainState } from './draining.ts'

/** The object that is responsible for closing the streams in a call's arguments and result. */
export interface CallOwner {
  /** Takes ownership of the streams in a method's result. Used for a result that is not sent at once. */
  keepResult(value: unknown): void
  /** Ends the streams in the call's arguments. */
  abortUploads(reason: Error): void
}

/** Returns the error for a call that timed out before it started. */
export function createEarlyTimeout(): Timeout {
  return new Timeout('The call timed out before it started')
}

/** The life cycle of a served call: its deadline, its cancellation, and its end. */
export abstract class CallLifecycle {
  /**
   * Whether this is a one-way call. Calls made from it do not inherit {@link signal}, because they must
   * continue if the caller disconnects. @internal
   */
  declare isOneway?: true
  #draining: DrainState | undefined
  /** The deadline on the clock of `performance.now()`, which changes of the system clock do not affect. */
  #monotonicDeadline: number
  #deadline: number | undefined
  #isAwaited = true
  #isOver = false
  #isCleanup = false
  #controller: AbortController | null = null
  #endingController: AbortController | null = null
  #nestedController: AbortController | null = null
  #owner: CallOwner | undefined
  /** Whether the call has ended, but a stream that it has returned is still open. */
  #isStreaming = false
  #timer: NodeJS.Timeout | undefined
  #releaseCallbacks: (() => void)[] = []
  #abortReason: Error | undefined
  /** The listeners for errors in streams that the call has returned. */
  #streamErrorListeners: ((error: unknown) => void)[] | undefined

  /** @internal */
  constructor(timeLeft: number | undefined, draining: DrainState | undefined) {
    this.#monotonicDeadline = timeLeft === undefined ? Number.POSITIVE_INFINITY : performance.now() + timeLeft
    this.#draining = draining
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

  /** Adds a listener for errors that end a stream returned by this call. @internal */
  whenStreamFails(listener: (error: unknown) => void): void {
    this.#streamErrorListeners ??= []
    this.#streamErrorListeners.push(listener)
  }

  /** Notifies the listeners that a stream returned by this call has failed. @internal */
  streamFailed(error: unknown): void {
    for (const each of this.#streamErrorListeners ?? []) each(error)
  }

  /** Makes this the life cycle of work that outlives the reply of `call`. @internal */
  protected continueAfter(call: CallLifecycle): void {
    this.#draining = call.#draining
    this.#streamErrorListeners = call.#streamErrorListeners
    this.answered()
  }

  /** Aborts {@link signal}, and keeps nested calls from inheriting it. @internal */
  protected startCleanup(reason: Error | undefined): void {
    this.#isCleanup = true
    this.abort(reason)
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
