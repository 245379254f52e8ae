import type { RemoteError } from '../common/errors.ts'
import { after } from '../common/timer.ts'
import type { PendingCalls } from '../session/pending-calls.ts'

/** The interval at which waiting calls are checked. */
const TICK = 50
/** The time after which a connection that is not usable yet counts as failing. */
const SOON = 1000

/** The parts of a session that a {@link ConnectionWait} uses. */
interface WaitOptions {
  calls(): PendingCalls
  connectTimeout: number
  /** Returns the error for a call that did not get a connection in time. */
  error(): RemoteError
  /** Marks the channel as failing, so that other instances are preferred. */
  failing(): void
  /** Called when no call has needed the connection for `connectTimeout`. */
  idle(): void
}

/** Limits how long calls wait for a usable connection. Each call has its own `connectTimeout`. */
export class ConnectionWait {
  /**
   * Whether a daemon has accepted the connection. It may be busy, so only the timeouts of the calls apply.
   */
  isAccepted = false
  readonly #options: WaitOptions
  /** The time since which there has been no usable connection. */
  #since: number | null = null
  #asked = 0
  #hasFailed = false
  #timer: NodeJS.Timeout | undefined

  constructor(options: WaitOptions) {
    this.#options = options
  }

  /** Starts waiting, because a call needs a connection or the connection was lost. */
  begin(): void {
    this.#asked = performance.now()
    this.#since ??= this.#asked
    this.#timer ??= this.#schedule()
  }

  #schedule(): NodeJS.Timeout {
    return after(Math.min(TICK, this.#options.connectTimeout), () => this.#check())
  }

  /** Handles a failed attempt. Calls that another instance can serve stop waiting. */
  failed(): void {
    this.#hasFailed = true
    this.#options.failing()
    this.#options.calls().giveUpHurried(this.#options.error)
  }

  #check(): void {
    const { connectTimeout, error, idle } = this.#options
    const calls = this.#options.calls()
    const now = performance.now()
    const since = this.#since ?? now
    this.#timer = this.#schedule()
    if (this.#hasFailed || now - since >= Math.min(SOON, connectTimeout)) this.failed()
    if (!this.isAccepted && now - since >= connectTimeout) calls.giveUpUnsent(now - connectTimeout, error)
    if (calls.size > 0 || now - this.#asked < connectTimeout) return
    this.#stopTimer()
    idle()
  }

  #stopTimer(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
  }

  /** Stops waiting, because the connection is usable or no longer needed. */
  end(): void {
    this.#stopTimer()
    this.#since = null
    this.#hasFailed = false
    this.isAccepted = false
  }
}
