import type { RemoteError } from '../common/errors.ts'
import { after } from '../common/timer.ts'
import type { PendingCalls } from '../session/pending-calls.ts'

/** Milliseconds between two checks of the calls that wait. */
const TICK = 50
/** Milliseconds after which a connection that is not usable yet counts as failing. */
const SOON = 1000

/** What a {@link ConnectionWait} needs of its session. */
interface WaitOptions {
  calls(): PendingCalls
  connectTimeout: number
  /** The error for a call that has waited in vain. */
  error(): RemoteError
  /** Other instances are better. */
  failing(): void
  /** No call has waited for `connectTimeout`. */
  idle(): void
}

/** Limits how long calls wait for a usable connection. Each call has its own `connectTimeout`. */
export class ConnectionWait {
  /** Whether a daemon has accepted the connection. It may be busy, so only the timeouts of the calls apply. */
  isAccepted = false
  readonly #options: WaitOptions
  /** Since when there is no usable connection, and when the last call began to wait. */
  #since: number | null = null
  #asked = 0
  #hasFailed = false
  #timer: NodeJS.Timeout | undefined

  constructor(options: WaitOptions) {
    this.#options = options
  }

  /** A call needs a connection, or the connection was lost. */
  begin(): void {
    this.#asked = performance.now()
    this.#since ??= this.#asked
    this.#timer ??= this.#schedule()
  }

  #schedule(): NodeJS.Timeout {
    return after(Math.min(TICK, this.#options.connectTimeout), () => this.#check())
  }

  /** An attempt has failed: calls that others can answer do not wait. */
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

  /** The connection is usable, or no longer needed. */
  end(): void {
    this.#stopTimer()
    this.#since = null
    this.#hasFailed = false
    this.isAccepted = false
  }
}
