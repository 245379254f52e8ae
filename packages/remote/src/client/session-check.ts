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
  #hasTwoWayCalls = false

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
    const mustThrow = isLost && this.#hasTwoWayCalls
    this.remember(channel)
    if (mustThrow) throw createSessionExpiredError()
    if (isLost) this.#warn()
    return hasSession
  }

  /** Warns if a one-way call goes to a new session. The next two-way call still reports the loss. */
  checkCast(channel: Channel): void {
    if (this.#channel === null) [this.#channel, this.#sessionNumber] = [channel, channel.session]
    else if (this.#hasChanged(channel) && this.#hasSession(channel)) this.#warn()
  }

  /** Records the session of a two-way call. */
  remember(channel: Channel): void {
    this.#channel = channel
    this.#sessionNumber = channel.session
    this.#hasTwoWayCalls = true
  }

  #hasSession(channel: Channel): boolean {
    const { hasSeveral, inSession } = this.#instances
    return !hasSeveral && (inSession ?? channel.meta(this.#interface)?.session === true)
  }

  #hasChanged(channel: Channel): boolean {
    return this.#channel !== null && (this.#channel !== channel || this.#sessionNumber !== channel.session)
  }

  #warn(): void {
    warnOfFailedDelivery(
      this,
      `A call of ${this.#interface} goes to a new session`,
      createSessionExpiredError(),
    )
  }
}
