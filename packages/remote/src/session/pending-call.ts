import type { CallSignal } from '../common/abort-signals.ts'
import type { CallContext } from '../interface/call-context.ts'
import type { Frame } from '../protocol/messages.ts'
import type { CallTarget } from './call-target.ts'
import type { SentReferences } from './references/sent-references.ts'

/** Receives the named values that were sent with a reply. */
export type Annotated = (annotations: Readonly<Record<string, unknown>>) => void

/**
 * An outgoing call that waits for its reply. It owns the references that were sent in its arguments.
 * Calling `resolve` or `reject` ends the call.
 */
export interface PendingCall {
  readonly id: number
  /** The call's message, kept for resending. */
  readonly frames: Frame[]
  readonly target: CallTarget | undefined
  readonly idempotent: boolean
  readonly canUseOthers: boolean
  readonly shouldRedirect: (() => boolean) | undefined
  /** Whether the call is valid only in the session in which it was made. */
  readonly inSession: boolean
  readonly isCast: boolean
  /** See {@link CallPolicy.follows}. */
  readonly follows: number | undefined
  readonly canRetry: boolean
  /** The ids of the pipelined calls on this call's result. */
  chained: number[] | undefined
  isSent: boolean
  /** Whether the call was also sent on an earlier connection, so that the peer may have executed it. */
  isRepeated: boolean
  /** When the call was made, from `performance.now()`. */
  readonly createdAt: number
  /** When the call times out, from `performance.now()`. */
  deadline: number
  readonly timeout: number
  readonly waited: number
  readonly hasDefaultTimeout: boolean
  /** The incoming call whose deadline has shortened `timeout`. */
  readonly limitedBy: CallContext | undefined
  readonly resolve: (value: unknown) => void
  readonly reject: (error: unknown) => void
  readonly annotated: Annotated | undefined
  readonly ahead: number | undefined
  readonly signal: CallSignal | undefined
  readonly references: SentReferences | undefined
  /** Stops listening to the signal. */
  removeAbortListener: (() => void) | undefined
}

/** The options that control how a call waits, fails and is retried. */
export interface CallPolicy {
  /** Undefined for a ping. */
  target?: CallTarget | undefined
  /** The timeout in milliseconds; Infinity means no limit. */
  timeout: number
  /** The time that the call has spent before this attempt. Errors add it to `timeout`. */
  waited?: number | undefined
  /** Whether the program has set no timeout. */
  hasDefaultTimeout?: boolean | undefined
  /** The incoming call whose deadline has shortened `timeout`. */
  limitedBy?: CallContext | undefined
  signal?: CallSignal | undefined
  idempotent: boolean
  /**
   * Whether another instance of the service could take the call. If so, the call need not wait until a lost
   * connection is restored.
   */
  canUseOthers?: boolean | undefined
  /**
   * Polled while no connection can be made. Returns whether the call should fail now, because another
   * instance can serve it.
   */
  shouldRedirect?: (() => boolean) | undefined
  /** Whether the call is valid only in the session in which it is made. */
  inSession?: boolean | undefined
  /**
   * Called if the call fails, for example to retry it. The call then settles with the promise that this
   * function returns.
   */
  recover?: ((error: unknown) => Promise<unknown>) | undefined
  annotated?: Annotated | undefined
  /** The number of items to prefetch if the call returns a stream. */
  ahead?: number | undefined
  /** The references that the call has sent. */
  references?: SentReferences | undefined
  /** Whether the call is held until `PendingCalls.sendHeld` sends it. */
  isHeld?: boolean | undefined
  /**
   * Whether this is a one-way call. The timeout then limits only the wait for a connection, and the message
   * has no `ttl`.
   */
  isCast?: boolean | undefined
  /** The id of an earlier call. A peer that shuts down refuses this one-way batch only if it has refused that call. */
  follows?: number | undefined
}
