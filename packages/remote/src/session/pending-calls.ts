import { abortedBy, onAbort } from '../common/abort-signals.ts'
import type { Scope } from '../common/async-scope.ts'
import {
  ConnectionLost,
  type RemoteError,
  ServiceNotAvailable,
  SessionExpired,
  Timeout,
} from '../common/errors.ts'
import { NumberedTable } from '../common/numbered-table.ts'
import { after, isForEver } from '../common/timer.ts'
import { asCalled, copyOf } from '../protocol/error-codec.ts'
import type { Frame, Send } from '../protocol/messages.ts'
import { withTimeLeft } from './call-header.ts'
import { markInterrupted } from './interruption.ts'
import type { SentReferences } from './references/sent-references.ts'
import { Reply } from './reply.ts'

/** The maximum number of pending calls that an acknowledgement lists as exceptions. */
const MOST_EXCEPT = 64

/** If a call has waited no longer than this for a connection, its `ttl` is not updated. */
const SHORT_WAIT = 10

/** Receives the named values that were sent with a reply. */
export type Annotated = (annotations: Readonly<Record<string, unknown>>) => void

/** An outgoing call that waits for its reply. */
export interface Pending {
  readonly id: number
  /** The call's message, kept for resending. */
  readonly frames: Frame[]
  readonly idempotent: boolean
  readonly elsewhere: boolean
  readonly hurried: (() => boolean) | undefined
  /** Whether the call is valid only in the session in which it was made. */
  readonly inSession: boolean
  readonly isCast: boolean
  sent: boolean
  /** When the call was made, from `performance.now()`. */
  readonly since: number
  /** When the call times out, from `performance.now()`. */
  deadline: number
  readonly timeout: number
  readonly resolve: (value: unknown) => void
  readonly reject: (error: unknown) => void
  readonly annotated: Annotated | undefined
  readonly ahead: number | undefined
  readonly signal: AbortSignal | undefined
  readonly references: SentReferences | undefined
  /** Stops listening to the signal. */
  forget: (() => void) | undefined
}

/** The options that control how a call waits, fails and is retried. */
export interface CallLimits {
  /** The timeout in milliseconds; Infinity means no limit. */
  timeout: number
  signal?: AbortSignal | undefined
  idempotent: boolean
  /** Whether other instances can be called instead, so that the call need not wait for a lost connection. */
  elsewhere?: boolean | undefined
  /**
   * Polled while no connection can be made. Returns whether the call should fail now, because another
   * instance can serve it.
   */
  hurried?: (() => boolean) | undefined
  /** Whether the call is valid only in the session in which it is made. */
  inSession?: boolean | undefined
  /** Handles a failure, for example by retrying. Its result replaces the error. */
  recover?: ((error: unknown) => Promise<unknown>) | undefined
  annotated?: Annotated | undefined
  /** The number of items to prefetch if the call returns a stream. */
  ahead?: number | undefined
  /** The references that the call has sent. */
  references?: SentReferences | undefined
  /** Whether the call is held until {@link PendingCalls.sendHeld} sends it. */
  isHeld?: boolean | undefined
  /**
   * Whether it is a one-way call. Its timeout limits only the wait for a connection, and its message has no
   * `ttl`.
   */
  isCast?: boolean | undefined
}

/** The outgoing calls of a link that wait for replies. They survive a reconnection. */
export class PendingCalls {
  /** Whether the peer is shutting down, so that failed calls may be retried at its successor. */
  isRetired = false
  /** Returns the reason why there is no connection, if it is known. */
  reason: () => Error | undefined = () => undefined
  readonly #calls = new NumberedTable<Pending>()
  /** All calls up to this id are settled. */
  #settled = 0
  readonly #send: Send
  readonly #cancel: (id: number) => void
  #nextId = 1
  #timer: NodeJS.Timeout | undefined
  /** When the timer fires. */
  #due = Number.POSITIVE_INFINITY

  constructor(send: Send, cancel: (id: number) => void) {
    this.#send = send
    this.#cancel = cancel
  }

  get size(): number {
    return this.#calls.size
  }

  /** Whether a call is still waiting for its reply. */
  has(id: number): boolean {
    return this.#calls.get(id) !== undefined
  }

  /**
   * Returns the async context in which a call was made, if that call is pending and has sent this reference.
   */
  scopeOf(call: unknown, reference: unknown): Scope | undefined {
    const references = typeof call === 'number' ? this.#calls.get(call)?.references : undefined
    return references?.ids.has(reference as number) ? references.scope : undefined
  }

  /** The references that the pending calls have sent. */
  get references(): SentReferences[] {
    return this.#calls.items().flatMap((each) => each.references ?? [])
  }

  /** The id that the next call will have. */
  get nextId(): number {
    return this.#nextId
  }

  /** Allocates the id for a new call. */
  newId(): number {
    return this.#nextId++
  }

  /** Returns the highest id below `id` up to which all calls are settled. */
  settledBefore(id: number): number {
    while (this.#settled + 1 < id && !this.#calls.get(this.#settled + 1)) this.#settled++
    return this.#settled
  }

  /** The acknowledgement to send: all calls up to `ack` are settled, except those in `except`. */
  get settled(): { ack: number; except?: number[] } {
    if (this.size > MOST_EXCEPT) return { ack: this.settledBefore(this.#nextId) }
    return { ack: this.#nextId - 1, except: this.#calls.items().map((each) => each.id) }
  }

  /** Sends a call, now or as soon as there is a connection. */
  start(id: number, frames: Frame[], limits: CallLimits): Reply<unknown> {
    return new Reply((resolve) => {
      const {
        idempotent,
        elsewhere = false,
        hurried,
        inSession = false,
        timeout,
        signal,
        recover,
        annotated,
        ahead,
        references,
        isHeld = false,
        isCast = false,
      } = limits
      const since = performance.now()
      const pending: Pending = {
        id,
        frames,
        idempotent,
        elsewhere,
        hurried,
        inSession,
        isCast,
        sent: false,
        since,
        deadline: isForEver(timeout) ? Number.POSITIVE_INFINITY : since + timeout,
        timeout,
        resolve: references && recover ? holding(references, resolve) : resolve,
        reject: (error) => {
          if (this.isRetired) markInterrupted(error)
          resolve(recover ? (references?.recover(() => recover(error)) ?? recover(error)) : asCalled(error))
        },
        annotated,
        ahead,
        signal,
        references,
        forget: undefined,
      }
      this.#calls.set(pending)
      if (pending.deadline < this.#due) this.#schedule(pending.deadline)
      if (signal) this.#heed(pending, signal)
      if (!isHeld && this.#calls.get(id)) pending.sent = this.#send(frames)
    })
  }

  /** Restarts a call's timeout, because a part of the call or of its reply has been transferred. */
  progressed(id: number): void {
    const pending = this.#calls.get(id)
    if (pending && pending.deadline !== Number.POSITIVE_INFINITY)
      pending.deadline = Math.max(pending.deadline, performance.now() + pending.timeout)
  }

  /** Sends a held call, unless it has settled or was already sent on a new connection. */
  sendHeld(id: number): void {
    const pending = this.#calls.get(id)
    if (pending && !pending.sent) pending.sent = this.#send(framesNow(pending))
  }

  /** Fails a call that will not be sent. */
  refuse(id: number, error: RemoteError): void {
    const pending = this.#calls.get(id)
    if (pending) this.#fail(pending, error)
  }

  /**
   * Sets the timer that all calls share. It is unreferenced, because the connection keeps the process alive.
   */
  #schedule(due: number): void {
    clearTimeout(this.#timer)
    this.#due = due
    if (due === Number.POSITIVE_INFINITY) return
    const time = Math.max(1, Math.ceil(due - performance.now()))
    this.#timer = after(time, () => this.#expire()).unref()
  }

  #expire(): void {
    // Timers fire up to a millisecond early
    const now = performance.now() + 1
    let next = Number.POSITIVE_INFINITY
    for (const each of this.#calls.items()) {
      // A sent one-way call does not time out. Check it again later, because it becomes unsent if the peer
      // refuses it
      if (each.isCast && each.sent && each.deadline <= now) each.deadline = now + Math.max(1000, each.timeout)
      if (each.deadline <= now) this.#late(each)
      else next = Math.min(next, each.deadline)
    }
    this.#schedule(next)
  }

  #heed(pending: Pending, signal: AbortSignal): void {
    const abort = (): void => this.#giveUp(pending, abortedBy(signal.reason))
    if (signal.aborted) abort()
    else pending.forget = onAbort(signal, abort)
  }

  #late(pending: Pending): void {
    const text = `within ${Math.round(pending.timeout)} ms`
    const error = pending.sent
      ? new Timeout(`There was no reply ${text}`)
      : unavailable(`No service responds ${text}`, this.reason())
    this.#giveUp(pending, error)
  }

  #giveUp(pending: Pending, error: RemoteError): void {
    if (this.take(pending.id) && pending.sent) this.#cancel(pending.id)
    pending.reject(error)
  }

  /** Removes and returns the pending call with this id. */
  take(id: unknown): Pending | undefined {
    const pending = this.#calls.get(id as number)
    if (!pending) return undefined
    this.#calls.delete(pending.id)
    pending.forget?.()
    return pending
  }

  /** Sends the unsent calls on a new connection, and repeats those that may have been lost. */
  resend(again: (frames: Frame[]) => Frame[]): void {
    for (const each of this.#calls.inOrder()) {
      const frames = framesNow(each)
      const sent = this.#send(each.sent ? again(frames) : frames)
      each.sent ||= sent
    }
  }

  /** Marks a call as unsent, because the peer has not executed it. It will be sent again. */
  notDone(id: unknown): void {
    const pending = this.#calls.get(id as number)
    if (pending) pending.sent = false
  }

  /** Marks the calls after `latest` as unsent, because the peer has shut down without receiving them. */
  notDoneAfter(latest: number): void {
    for (const each of this.#calls.inOrder()) if (each.id > latest) each.sent = false
  }

  /**
   * Fails the calls that should not wait any longer for a lost connection: those that can use another
   * instance, and those that were sent and are not idempotent.
   */
  giveUp(): void {
    for (const each of this.#calls.inOrder()) {
      if (!each.sent && each.elsewhere)
        this.#fail(each, markInterrupted(new ServiceNotAvailable('The connection was lost')))
      if (each.sent && (each.elsewhere || !each.idempotent))
        this.#fail(
          each,
          markInterrupted(new ConnectionLost('The connection was lost while the call was in flight')),
        )
    }
  }

  /** Fails the unsent calls that another instance can serve sooner. */
  giveUpHurried(error: () => RemoteError): void {
    for (const each of this.#calls.inOrder())
      if (!each.sent && each.hurried?.()) this.#fail(each, markInterrupted(error()))
  }

  /** Fails the unsent calls that were made before this time. */
  giveUpUnsent(before: number, error: () => RemoteError): void {
    for (const each of this.#calls.inOrder())
      if (!each.sent && each.since <= before) this.#fail(each, error())
  }

  /**
   * Handles a peer that has lost the session. Calls that cannot be repeated, or that depend on the session,
   * fail.
   */
  restart(): void {
    for (const each of this.#calls.inOrder()) {
      const isRepeatable = !each.sent || (each.idempotent && each.references?.isIntact !== false)
      if (isRepeatable && each.inSession) this.#fail(each, sessionExpired())
      else if (isRepeatable) each.sent = false
      else this.#fail(each, new ConnectionLost('The service was restarted while the call was in flight'))
    }
  }

  /** Fails all calls, because the connection will not be restored. */
  end(errorFor: (wasSent: boolean) => RemoteError): void {
    for (const each of this.#calls.inOrder()) this.#fail(each, copyOf(errorFor(each.sent)))
    this.#schedule(Number.POSITIVE_INFINITY)
  }

  #fail(pending: Pending, error: RemoteError): void {
    if (this.take(pending.id)) pending.reject(error)
  }
}

/** Holds the streams of a call that may be retried. Returns a `resolve` that releases them. */
function holding(references: SentReferences, resolve: Pending['resolve']): Pending['resolve'] {
  references.hold()
  return (value) => {
    references.release()
    resolve(value)
  }
}

/**
 * Returns a call's message with its `ttl` reduced by the time it has waited, so that the daemon's deadline
 * matches the caller's.
 */
function framesNow({ frames, deadline, timeout, isCast }: Pending): Frame[] {
  const left = deadline - performance.now()
  return !isCast && timeout - left > SHORT_WAIT ? withTimeLeft(frames, left) : frames
}

/** Returns the error for a call that was not sent because its connection was closed. */
export function connectionClosed(): RemoteError {
  return new ServiceNotAvailable('The connection was closed')
}

/** Returns the error for an unsent call, with the reason why there is no connection. */
export function unavailable(text: string, cause: Error | undefined): ServiceNotAvailable {
  return cause
    ? new ServiceNotAvailable(`${text}: ${cause.message}`, { cause })
    : new ServiceNotAvailable(text)
}

/** Returns the error for a call whose session state the service has lost. */
export function sessionExpired(): SessionExpired {
  return new SessionExpired(
    'The session has ended, and its state in the service is lost; the next call starts a new session',
  )
}
