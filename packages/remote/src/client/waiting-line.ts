// Keeps the calls of one proxy in order while some of them cannot be sent at once.
//
// A daemon that shuts down refuses the calls that are in transit, and the client sends them again. Its notice
// arrives before these refusals, so a new call could reach the successor first. New calls therefore wait here
// until the old daemon has read everything, and each refused call takes its earlier place in front of them.
//
// Calls can also wait in the old daemon's channel, for a successor at the same address. If the successor has another
// address, the first call that goes there brings those calls back into the line.

import { withTimeout } from '../common/waiting.ts'
import type { Channel } from './channel.ts'

/** What the line needs to know of a call. Times are values of `performance.now()`. */
export interface WaitingCall {
  readonly createdAt: number
  readonly deadline: number
  readonly options: { readonly signal?: AbortSignal | undefined }
}

interface Place {
  readonly createdAt: number
  previous: Place | undefined
  next: Place | undefined
  /** Called when the place has become the first. */
  wake: (() => void) | undefined
}

/** The calls of a proxy that wait to be sent, in the order in which they were made. */
export class WaitingLine {
  #first: Place | undefined
  #last: Place | undefined
  #lastInserted: Place | undefined
  #lastChannel: Channel | undefined

  /** Whether a new call may be sent on this channel at once. */
  isFreeFor(channel: Channel | null): boolean {
    return this.#isTurnOf(undefined, channel)
  }

  /** Records the channel of a call that has left the line, or has not had to wait. */
  noteStarted(channel: Channel): void {
    this.#lastChannel = channel
  }

  #isTurnOf(place: Place | undefined, channel: Channel | null): boolean {
    if (channel && channel !== this.#lastChannel) this.#recallFromFailingChannel()
    return place === this.#first && channel?.handover === undefined
  }

  /** The calls that are redirected take their places synchronously. */
  #recallFromFailingChannel(): void {
    const channel = this.#lastChannel
    if (!channel?.isFailing) return
    this.#lastChannel = undefined
    channel.redirectWaitingCalls()
  }

  /**
   * Waits for a call's channel and for its turn, and then calls `start`. Without a channel, nothing is sent, so
   * `start` is called out of turn.
   *
   * @throws (rejects with) `ServiceNotAvailable` at the call's deadline, `Cancelled`, or the error of `picked`.
   */
  async startInTurn<Result>(
    call: WaitingCall,
    picked: Channel | null | Promise<Channel | null>,
    start: (channel: Channel | null) => Result,
  ): Promise<Awaited<Result>> {
    const limit = <Value>(promise: Promise<Value>): Promise<Value> =>
      withTimeout(promise, Math.max(0, call.deadline - performance.now()), call.options.signal)

    const place = this.#insert(call.createdAt)
    try {
      const channel = await limit(Promise.resolve(picked))
      while (channel && !this.#isTurnOf(place, channel))
        await limit(channel.handover ?? waitUntilFirst(place))
      // The result is not awaited, so the place is free as soon as the call has been sent
      return start(channel) as Awaited<Result>
    } finally {
      this.#remove(place)
    }
  }

  #insert(createdAt: number): Place {
    const previous = this.#findPrevious(createdAt)
    const next = previous ? previous.next : this.#first
    const place: Place = { createdAt, previous, next, wake: undefined }
    this.#link(previous, place)
    this.#link(place, next)
    this.#lastInserted = place
    return place
  }

  /** Calls join in runs of ascending times, so the search begins at the place of the last one that joined. */
  #findPrevious(createdAt: number): Place | undefined {
    if (!this.#last || this.#last.createdAt <= createdAt) return this.#last
    const hint = this.#lastInserted
    let previous = hint && hint.createdAt <= createdAt ? hint : undefined
    for (
      let next = previous ? previous.next : this.#first;
      next && next.createdAt <= createdAt;
      next = next.next
    )
      previous = next
    return previous
  }

  #remove(place: Place): void {
    if (place === this.#lastInserted) this.#lastInserted = place.previous
    this.#link(place.previous, place.next)
    if (!place.previous) place.next?.wake?.()
  }

  /** Makes two places neighbours. Undefined stands for the start or the end of the line. */
  #link(previous: Place | undefined, next: Place | undefined): void {
    if (previous) previous.next = next
    else this.#first = next
    if (next) next.previous = previous
    else this.#last = previous
  }
}

function waitUntilFirst(place: Place): Promise<void> {
  return new Promise((resolve) => {
    place.wake = resolve
  })
}
