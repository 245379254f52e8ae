// Imported, because fake timers in a program's tests must not stop its daemon
import { setImmediate } from 'node:timers'
import { commandOf, type Delay, sizeOf } from '../protocol/messages.ts'
import type { Incoming } from '../transport/server-socket.ts'
import { Cancellations } from './cancellations.ts'
import { ConnectionQueues } from './connection-queues.ts'

/** The duration of work after which the sockets are read again, so that arrival times are known. */
const SLICE = 10
/**
 * The number of messages in the first slice. Methods may do their work after an `await`, so only a whole
 * slice shows their cost.
 */
const FIRST_QUOTA = 16
/**
 * For messages that are handled immediately: the clock is read every `stride` messages, and after `slice`
 * milliseconds the rest is queued.
 */
const PACE_OF_CALLS = { stride: 1, slice: SLICE }
/**
 * The same for other messages. One-way calls have no deadline, and the clock and the queues would slow down
 * the fastest of them.
 */
const PACE_OF_OTHERS = { stride: 16, slice: 5 * SLICE }
/** How long calls wait while more messages are read, which may include their CANCEL. */
const LOOK_AHEAD = 1000
/** Beyond these limits, nothing more is read until some messages are handled. */
const [MOST_MESSAGES, MOST_BYTES] = [32_768, 64 * 2 ** 20]

/** Handles a message; `delay` is undefined if it has not waited. */
type Handle = (message: Incoming, delay: Delay | undefined) => void

/**
 * The messages that a daemon has read, but not handled yet. While the daemon keeps up, it handles messages
 * immediately. Otherwise it alternates between reading everything that has arrived and a slice of work. So it
 * knows how long each call has waited, and which calls were cancelled. It does not read ahead for other
 * messages, such as one-way calls, because they have no deadline and no CANCEL.
 */
export class Backlog {
  readonly cancellations: Cancellations = new Cancellations()
  readonly #handle: Handle
  readonly #queues = new ConnectionQueues()
  /** The number of calls in the queues. */
  #calls = 0
  /** Whether a slice is scheduled. New calls are then queued, too. */
  #isBehind = false
  #hasMore = false
  /** When the last slice began, and how many messages it handled, not counting skipped ones. */
  #slice = { start: 0, handled: 0 }
  /** When the last slice ended. A single long call may have filled the whole slice. */
  #pausedAt = 0
  #quota = FIRST_QUOTA
  /**
   * The milliseconds per message in the last three slices. The minimum is the estimate, so that one long call
   * does not look like overload.
   */
  #costs = [0, 0, 0]

  constructor(handle: Handle) {
    this.#handle = handle
  }

  /** Handles or queues the messages of one read. */
  add(messages: readonly Incoming[], hasMore: boolean, waited: number): void {
    const now = performance.now()
    const hasCalls = this.#calls > 0 || messages.some(isCall)
    const looksAhead = hasMore && hasCalls
    if (hasCalls) this.cancellations.note(messages)
    else this.#catchUp(2 * messages.length)
    const mustWait = hasCalls ? this.#isBehind || looksAhead : this.#queues.length > 0
    const handled = mustWait ? 0 : this.#handleAtOnce(messages, hasCalls ? PACE_OF_CALLS : PACE_OF_OTHERS)
    this.#hasMore ||= looksAhead
    if (looksAhead) this.#fallBehind(now)
    if (!this.#isBehind || !hasCalls) this.cancellations.clear()
    for (let index = handled; index < messages.length; index++) {
      const message = copyOf(messages[index] as Incoming)
      if (isCall(message)) this.#calls++
      this.#queues.push({ message, arrived: now - waited, size: sizeOf(message.frames) })
    }
    while (this.#queues.length > MOST_MESSAGES || this.#queues.bytes > MOST_BYTES)
      this.#handleNext(performance.now())
  }

  /**
   * Handles up to `count` queued messages, none of which is a call. The queues shrink if that is more than
   * were just read.
   */
  #catchUp(count: number): void {
    for (let left = count; left > 0; left--) {
      const next = this.#queues.shift()
      if (!next) return
      this.#handle(next.message, undefined)
    }
  }

  /**
   * Handles messages until the slice is over, and returns their number. It reads the clock after every
   * `stride` messages.
   */
  #handleAtOnce(messages: readonly Incoming[], { stride, slice }: typeof PACE_OF_CALLS): number {
    const start = performance.now()
    for (let count = 0; count < messages.length; ) {
      this.#handle(messages[count++] as Incoming, undefined)
      if (count % stride > 0 || performance.now() - start <= slice) continue
      this.#fallBehind(performance.now())
      return count
    }
    return messages.length
  }

  #fallBehind(now: number): void {
    if (this.#isBehind) return
    this.#isBehind = true
    this.#slice = { start: now, handled: 0 }
    this.#pausedAt = now
    this.#quota = FIRST_QUOTA
    this.#costs = [0, 0, 0]
    setImmediate(() => this.#turn())
  }

  #turn(): void {
    const start = performance.now()
    const looksAhead = this.#hasMore && start - this.#pausedAt < LOOK_AHEAD
    this.#hasMore = false
    this.#isBehind = looksAhead || this.#queues.length > 0
    if (!this.#isBehind) {
      this.cancellations.clear()
      return
    }
    setImmediate(() => this.#turn())
    if (looksAhead) return
    this.#measure(start)
    for (let now = start; this.#hasRoom(now); now = performance.now()) this.#handleNext(now)
    this.#pausedAt = performance.now()
  }

  #measure(now: number): void {
    const { start, handled } = this.#slice
    this.#slice = { start: now, handled: 0 }
    if (handled === 0) return
    const cost = (now - start) / handled
    this.#costs = [...this.#costs.slice(1), cost]
    this.#quota = Math.min(4 * this.#quota, Math.ceil(SLICE / cost))
  }

  #hasRoom(now: number): boolean {
    return this.#queues.length > 0 && this.#slice.handled < this.#quota && now - this.#slice.start <= SLICE
  }

  #handleNext(now: number): void {
    const next = this.#queues.shift()
    if (!next) return
    if (isCall(next.message)) this.#calls--
    const backlog = this.#queues.length * Math.min(...this.#costs)
    const delay: Delay = { waited: now - next.arrived, backlog, isSkipped: false }
    this.#handle(next.message, delay)
    if (!this.cancellations.forget(next.message) && !delay.isSkipped) this.#slice.handled++
  }

  /** Handles all queued messages. */
  flush(): void {
    while (this.#queues.length > 0) this.#handleNext(performance.now())
  }
}

/**
 * Copies a message for the queue. If a transport's own objects survived here, V8 would allocate all later
 * ones in its old generation (pretenuring), and one-way calls would take 50% longer from then on.
 */
function copyOf({ frames, key }: Incoming): Incoming {
  return { frames: frames.slice(), key }
}

function isCall({ frames }: Incoming): boolean {
  const command = commandOf(frames)
  return command === 'CALL' || command === 'BATCH'
}
