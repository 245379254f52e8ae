import type { RemoteError } from '../common/errors.ts'
import { setLongTimeout } from '../common/timer.ts'
import type { PendingCalls } from '../session/pending-calls.ts'

/** The interval at which waiting calls are checked. */
const CHECK_INTERVAL_MS = 50
/** The time after which a connection that is not usable yet counts as failing. */
const FAILING_AFTER_MS = 1000

/** The parts of a session that a {@link ConnectionWait} uses. */
interface WaitOptions {
  calls(): PendingCalls
  connectTimeout: number
  /** Returns the error for a call that did not get a connection in time. */
  createError(): RemoteError
  /** Marks the channel as failing, so that other instances are preferred. */
  onFailing(): void
  /** Called when no call has needed the connection for `connectTimeout`. */
  onIdle(): void
}

/** Limits how long calls wait for a usable connection. Each call has its own `connectTimeout`. */
export class ConnectionWait {
  /**
   * Whether a daemon has accepted the connection. The daemon may just be busy, so `connectTimeout` no longer
   * applies, and each call waits until its own timeout.
   */
  isAccepted = false
  readonly #options: WaitOptions
  /** The time since which there has been no usable connection. */
  #unusableSince: number | null = null
  #lastRequestedAt = 0
  #hasFailed = false
  #timer: NodeJS.Timeout | undefined

  constructor(options: WaitOptions) {
    this.#options = options
  }

  /** Starts waiting, because a call needs a connection or the connection was lost. */
  begin(): void {
    this.#lastRequestedAt = performance.now()
    this.#unusableSince ??= this.#lastRequestedAt
    this.#timer ??= this.#schedule()
  }

  #schedule(): NodeJS.Timeout {
    return setLongTimeout(Math.min(CHECK_INTERVAL_MS, this.#options.connectTimeout), () => this.#check())
  }

  /**
   * Handles a failed connection attempt. Waiting calls that could use another instance fail here, so that
   * they are retried there.
   */
  noteFailure(): void {
    this.#hasFailed = true
    this.#options.onFailing()
    this.#options.calls().failRedirectable(this.#options.createError)
  }

  #check(): void {
    const { connectTimeout, createError, onIdle } = this.#options
    const calls = this.#options.calls()
    const now = performance.now()
    const since = this.#unusableSince ?? now
    this.#timer = this.#schedule()
    if (this.#hasFailed || now - since >= Math.min(FAILING_AFTER_MS, connectTimeout)) this.noteFailure()
    if (!this.isAccepted && now - since >= connectTimeout)
      calls.failUnsentBefore(now - connectTimeout, createError)
    if (calls.size > 0 || now - this.#lastRequestedAt < connectTimeout) return
    this.#stopTimer()
    onIdle()
  }

  #stopTimer(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
  }

  /** Stops waiting, because the connection is usable or no longer needed. */
  end(): void {
    this.#stopTimer()
    this.#unusableSince = null
    this.#hasFailed = false
    this.isAccepted = false
  }
}
