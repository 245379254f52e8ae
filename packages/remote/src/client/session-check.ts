import { warnOnce } from '../common/warn-once.ts'
import { warnOfFailedDelivery } from '../protocol/delivery-warning.ts'
import { createSessionExpiredError } from '../session/pending-calls.ts'
import type { Channel } from './channel.ts'
import type { Instances } from './instances.ts'

/** The session in which a call was made. */
class LastSession {
  #channel: Channel | null = null
  #number = 0

  /** Whether the channel's session differs from the recorded one. False if none has been recorded. */
  differsFrom(channel: Channel): boolean {
    return this.#channel !== null && (this.#channel !== channel || this.#number !== channel.session)
  }

  record(channel: Channel): void {
    this.#channel = channel
    this.#number = channel.session
  }
}

/** Detects the loss of the session that holds a proxy's state in the service. */
export class SessionCheck {
  readonly #interface: string
  readonly #instances: Instances
  readonly #lastSession = new LastSession()
  /**
   * The session of the last two-way call. If a session is lost, a one-way call only warns, and updates
   * `#lastSession`. This separate record ensures that the next two-way call still throws.
   */
  readonly #lastTwoWaySession = new LastSession()
  #lastChannel: Channel | null = null
  #hasWarnedOfSplit = false

  constructor(name: string, instances: Instances) {
    this.#interface = name
    this.#instances = instances
  }

  /**
   * Checks a two-way call for a lost session, and returns whether the interface keeps session state. If that
   * state was lost, throws `SessionExpired` once. If the proxy has made only one-way calls so far, emits a
   * warning instead of throwing.
   */
  checkCall(channel: Channel): boolean {
    this.#warnIfSplit(channel)
    const hasSession = this.#hasSession(channel)
    const mustThrow = hasSession && this.#lastTwoWaySession.differsFrom(channel)
    if (hasSession && !mustThrow && this.#lastSession.differsFrom(channel)) this.#warn()
    this.remember(channel)
    if (mustThrow) throw createSessionExpiredError()
    return hasSession
  }

  /** Warns if a one-way call has been made in a new session. */
  checkOnewayCall(channel: Channel): void {
    this.#warnIfSplit(channel)
    if (this.#lastSession.differsFrom(channel)) {
      // `#hasSession` can be false merely because a new daemon does not provide the interface yet. Do not
      // record the new session then, so that a later call can still detect the loss of the old session
      if (!this.#hasSession(channel)) return
      this.#warn()
    }
    this.#lastSession.record(channel)
  }

  /** Records the session of a two-way call. */
  remember(channel: Channel): void {
    this.#lastSession.record(channel)
    this.#lastTwoWaySession.record(channel)
  }

  #hasSession(channel: Channel): boolean {
    const { hasSeveral, inSession } = this.#instances
    return !hasSeveral && (inSession ?? channel.meta(this.#interface)?.session === true)
  }

  /**
   * Warns if a proxy that balances calls leaves a connected service that holds state for it. That includes an
   * interface that has gained sessions since it was located.
   */
  #warnIfSplit(channel: Channel): void {
    const previous = this.#lastChannel
    if (previous === channel || this.#hasWarnedOfSplit) return
    this.#lastChannel = channel
    if (!this.#instances.hasSeveral || !previous?.isConnected) return
    if (!previous.hasValuesOf(this.#interface) && !previous.meta(this.#interface)?.session) return
    this.#hasWarnedOfSplit = true
    warnOnce(
      `${this.#interface} keeps state in a session at one service, but the same proxy also calls another service, which does not have that state. Provide the interface with sessions: true at every service, and locate it again. If current().session is only a cache, set sessions: false`,
      { type: 'LookupWarning', code: 'CZMQ_REMOTE_SPLIT_SESSION', key: this.#interface },
    )
  }

  #warn(): void {
    const reason = `The state of ${this.#interface} in the earlier session is lost`
    warnOfFailedDelivery(
      this.#instances.outbox,
      { code: 'CZMQ_REMOTE_NEW_SESSION', text: 'A call is made in a new session' },
      reason,
    )
  }
}
