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

/** So many calls that wait are named when the other side is told which ones are settled. */
const MOST_EXCEPT = 64

/** Milliseconds of waiting for a connection that are not worth a new header. */
const SHORT_WAIT = 10

/** Receives the named values that were sent with a reply. */
export type Annotated = (annotations: Readonly<Record<string, unknown>>) => void

/** A call that waits for its answer. */
export interface Pending {
  readonly id: number
  /** As it was sent, to be sent again. */
  readonly frames: Frame[]
  readonly idempotent: boolean
  readonly elsewhere: boolean
  readonly hurried: (() => boolean) | undefined
  /** Whether it means something in the session alone in which it was made. */
  readonly inSession: boolean
  readonly isCast: boolean
  sent: boolean
  /** When it was made, as `performance.now()` counts. */
  readonly since: number
  /** When nobody waits any more, as `performance.now()` counts. */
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

/** What limits a call. */
export interface CallLimits {
  /** Milliseconds; Infinity for ever. */
  timeout: number
  signal?: AbortSignal | undefined
  idempotent: boolean
  /** Whether others can be called instead, so that it need not wait for a lost connection. */
  elsewhere?: boolean | undefined
  /** Is asked from time to time while no connection can be made: whether the call should fail now, because others will answer it. */
  hurried?: (() => boolean) | undefined
  /** Whether it means something in the session alone in which it is made. */
  inSession?: boolean | undefined
  /** What is done about a failure instead of telling it. */
  recover?: ((error: unknown) => Promise<unknown>) | undefined
  annotated?: Annotated | undefined
  /** Of a stream that is answered. */
  ahead?: number | undefined
  /** What it has sent by reference. */
  references?: SentReferences | undefined
  /** Whether it is sent by {@link PendingCalls.sendHeld}. */
  isHeld?: boolean | undefined
  /** Whether it is a one-way call. Its timeout limits only the wait for a connection, and its message has no `ttl`. */
  isCast?: boolean | undefined
}

/** The calls of one end of a connection that wait for answers. They outlive a connection that comes back. */
export class PendingCalls {
  /** Whether the peer is shutting down, so that failed calls may be made again at its successor. */
  isRetired = false
  /** Why there is no connection, if that is known. */
  reason: () => Error | undefined = () => undefined
  readonly #calls = new NumberedTable<Pending>()
  /** All calls up to this id are settled. */
  #settled = 0
  readonly #send: Send
  readonly #cancel: (id: number) => void
  #nextId = 1
  #timer: NodeJS.Timeout | undefined
  /** When the timer comes. */
  #due = Number.POSITIVE_INFINITY

  constructor(send: Send, cancel: (id: number) => void) {
    this.#send = send
    this.#cancel = cancel
  }

  get size(): number {
    return this.#calls.size
  }

  /** Whether a call waits for its answer. */
  has(id: number): boolean {
    return this.#calls.get(id) !== undefined
  }

  /** The stores of the code that made a call, if that call waits and has sent this reference. */
  scopeOf(call: unknown, reference: unknown): Scope | undefined {
    const references = typeof call === 'number' ? this.#calls.get(call)?.references : undefined
    return references?.ids.has(reference as number) ? references.scope : undefined
  }

  /** What the calls have sent by reference. */
  get references(): SentReferences[] {
    return this.#calls.items().flatMap((each) => each.references ?? [])
  }

  /** The id that the next call will have. */
  get nextId(): number {
    return this.#nextId
  }

  /** The id of a call that is made. */
  newId(): number {
    return this.#nextId++
  }

  /** All calls up to the id that this answers are settled; it is below `id`. */
  settledBefore(id: number): number {
    while (this.#settled + 1 < id && !this.#calls.get(this.#settled + 1)) this.#settled++
    return this.#settled
  }

  /** Which calls are settled: all up to `ack`, except for some that may wait for long. */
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

  /** Bytes of a call, or of its answer, have arrived: its time begins anew. */
  progressed(id: number): void {
    const pending = this.#calls.get(id)
    if (pending && pending.deadline !== Number.POSITIVE_INFINITY)
      pending.deadline = Math.max(pending.deadline, performance.now() + pending.timeout)
  }

  /** Sends a call whose turn has come, if it still waits and was not sent with a new connection. */
  sendHeld(id: number): void {
    const pending = this.#calls.get(id)
    if (pending && !pending.sent) pending.sent = this.#send(framesNow(pending))
  }

  /** Fails a call that will not be sent. */
  refuse(id: number, error: RemoteError): void {
    const pending = this.#calls.get(id)
    if (pending) this.#fail(pending, error)
  }

  /** One timer serves all calls. The connection keeps the process alive, it does not. */
  #schedule(due: number): void {
    clearTimeout(this.#timer)
    this.#due = due
    if (due === Number.POSITIVE_INFINITY) return
    const time = Math.max(1, Math.ceil(due - performance.now()))
    this.#timer = after(time, () => this.#expire()).unref()
  }

  #expire(): void {
    // Timers come up to a millisecond early
    const now = performance.now() + 1
    let next = Number.POSITIVE_INFINITY
    for (const each of this.#calls.items()) {
      // It can become unsent again, if the peer refuses it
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

  /** The call that an answer is for; it waits no more. */
  take(id: unknown): Pending | undefined {
    const pending = this.#calls.get(id as number)
    if (!pending) return undefined
    this.#calls.delete(pending.id)
    pending.forget?.()
    return pending
  }

  /** There is a connection: sends what was not sent, and again what may have been lost. */
  resend(again: (frames: Frame[]) => Frame[]): void {
    for (const each of this.#calls.inOrder()) {
      const frames = framesNow(each)
      const sent = this.#send(each.sent ? again(frames) : frames)
      each.sent ||= sent
    }
  }

  /** The other side has refused a call because it does not know us: it is sent again. */
  notDone(id: unknown): void {
    const pending = this.#calls.get(id as number)
    if (pending) pending.sent = false
  }

  /** The other side has ended, and has not got what came after this call. */
  notDoneAfter(latest: number): void {
    for (const each of this.#calls.inOrder()) if (each.id > latest) each.sent = false
  }

  /** The connection is away for too long: fails calls that may have been done, and may not be done twice or elsewhere. */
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

  /** Fails calls that were never sent, and which others will answer sooner. */
  giveUpHurried(error: () => RemoteError): void {
    for (const each of this.#calls.inOrder())
      if (!each.sent && each.hurried?.()) this.#fail(each, markInterrupted(error()))
  }

  /** Fails calls that were never sent, and were made before this time. */
  giveUpUnsent(before: number, error: () => RemoteError): void {
    for (const each of this.#calls.inOrder())
      if (!each.sent && each.since <= before) this.#fail(each, error())
  }

  /** The other side has forgotten everything: what may not be done twice is lost. */
  restart(): void {
    for (const each of this.#calls.inOrder()) {
      const isRepeatable = !each.sent || (each.idempotent && each.references?.isIntact !== false)
      if (isRepeatable && each.inSession) this.#fail(each, sessionExpired())
      else if (isRepeatable) each.sent = false
      else this.#fail(each, new ConnectionLost('The service was restarted while the call was in flight'))
    }
  }

  /** The connection will not come back. */
  end(errorFor: (wasSent: boolean) => RemoteError): void {
    for (const each of this.#calls.inOrder()) this.#fail(each, copyOf(errorFor(each.sent)))
    this.#schedule(Number.POSITIVE_INFINITY)
  }

  #fail(pending: Pending, error: RemoteError): void {
    if (this.take(pending.id)) pending.reject(error)
  }
}

/** Holds the streams of a call that may be made again. Returns a `resolve` that releases them. */
function holding(references: SentReferences, resolve: Pending['resolve']): Pending['resolve'] {
  references.hold()
  return (value) => {
    references.release()
    resolve(value)
  }
}

/** The message of a call that has waited, so that the daemon's deadline is still the caller's. */
function framesNow({ frames, deadline, timeout, isCast }: Pending): Frame[] {
  const left = deadline - performance.now()
  return !isCast && timeout - left > SHORT_WAIT ? withTimeLeft(frames, left) : frames
}

/** The error of a call that was not sent, because its connection was closed. */
export function connectionClosed(): RemoteError {
  return new ServiceNotAvailable('The connection was closed')
}

/** The error for a call that was not made, with the reason why there is no connection. */
export function unavailable(text: string, cause: Error | undefined): ServiceNotAvailable {
  return cause
    ? new ServiceNotAvailable(`${text}: ${cause.message}`, { cause })
    : new ServiceNotAvailable(text)
}

/** What is told of the state that a service had for us. */
export function sessionExpired(): SessionExpired {
  return new SessionExpired(
    'The session has ended, and its state in the service is lost; the next call starts a new session',
  )
}
