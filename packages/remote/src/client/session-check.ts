import { warnOfFailedDelivery } from '../protocol/delivery-warning.ts'
import { createSessionExpiredError } from '../session/pending-calls.ts'
import type { Channel } from './channel.ts'
import type { Instances } from './instances.ts'

/** Notices that the session in which an interface keeps its state for a proxy has been lost. */
export class SessionCheck {
  readonly #interface: string
  readonly #instances: Instances
  /** The channel of the last call, and its session number at that time. */
  #channel: Channel | null = null
  #sessionNumber = 0
  #hasAwaitedCalls = false
  /** Whether a one-way call has noticed a loss that the next two-way call must report. */
  #isLossPending = false

  constructor(name: string, instances: Instances) {
    this.#interface = name
    this.#instances = instances
  }

  /**
   * Returns whether the interface keeps session state. If that was lost, it throws `SessionExpired` once, or
   * warns if the proxy has made only one-way calls.
   */
  checkCall(channel: Channel): boolean {
    const hasSession = this.#hasSession(channel)
    const isLost = hasSession && this.#hasChanged(channel)
    const mustThrow = this.#isLossPending || (isLost && this.#hasAwaitedCalls)
    this.remember(channel)
    if (mustThrow) throw createSessionExpiredError()
    if (isLost) this.#warn()
    return hasSession
  }

  /** Warns if a one-way call has been made in a new session. The next two-way call still reports the loss. */
  checkCast(channel: Channel): void {
    if (this.#hasChanged(channel) && this.#hasSession(channel)) {
      this.#isLossPending = this.#hasAwaitedCalls
      this.#warn()
    }
    this.#channel = channel
    this.#sessionNumber = channel.session
  }

  /** Records the session of a call that has a reply. */
  remember(channel: Channel): void {
    this.#channel = channel
    this.#sessionNumber = channel.session
    this.#hasAwaitedCalls = true
    this.#isLossPending = false
  }

  #hasSession(channel: Channel): boolean {
    const { hasSeveral, inSession } = this.#instances
    return !hasSeveral && (inSession ?? channel.meta(this.#interface)?.session === true)
  }

  #hasChanged(channel: Channel): boolean {
    return this.#channel !== null && (this.#channel !== channel || this.#sessionNumber !== channel.session)
  }

  #warn(): void {
    const text = `A call of ${this.#interface} is made in a new session`
    warnOfFailedDelivery(this.#instances.outbox, text, 'The state of the earlier session is lost')
  }
}
