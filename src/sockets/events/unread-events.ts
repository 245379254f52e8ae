import { warnOncePerMessage } from '../../common/warnings.ts'
import type { Event } from '../monitor/events.ts'

const MAX_UNREAD_EVENTS = 10_000
const DROPPED_WARNING =
  'Nothing has read socket.events for a while, so only its newest 10,000 events were kept. ' +
  'To get all events, keep a listener or a for await loop on it.'

/** The events that an observer has taken from libzmq, because its socket was closed or nothing read them. */
export class UnreadEvents {
  #events: Event[] = []
  #hasDropped = false

  /** The newest event. */
  get last(): Event | undefined {
    return this.#events.at(-1)
  }

  add(events: readonly Event[]): void {
    for (const event of events) this.#events.push(event)
  }

  /** Removes and returns the oldest event. Warns if older ones were dropped. */
  take(): Event | undefined {
    if (this.#hasDropped) warnOncePerMessage('CZMQ_DROPPED_EVENTS', DROPPED_WARNING, { isDeferred: true })
    return this.#events.shift()
  }

  /** Drops the oldest events that exceed the limit. */
  trim(): void {
    if (this.#events.length <= MAX_UNREAD_EVENTS) return
    this.#events = this.#events.slice(-MAX_UNREAD_EVENTS)
    this.#hasDropped = true
  }

  clear(): void {
    this.#events = []
  }
}
