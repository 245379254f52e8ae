// The timer function is imported, because fake timers in a program's tests replace the global one and would
// stop the daemon
import { setImmediate } from 'node:timers'
import { estimateSize, findCommand, type QueueDelay } from '../protocol/messages.ts'
import type { IncomingMessage } from '../transport/server-socket.ts'
import { Cancellations } from './cancellations.ts'
import { ConnectionQueues } from './connection-queues.ts'

/**
 * The maximum duration of a slice, which is a period of handling messages without reading. Reading between
 * slices keeps the recorded arrival times accurate.
 */
const SLICE_MS = 10
/**
 * The maximum number of messages in the first slice. The limit for later slices follows from the measured
 * time per message. A time limit alone is not enough: a method may do its work after an `await`, which is
 * after the slice has ended.
 */
const FIRST_SLICE_MESSAGES = 16
/**
 * The pacing of calls that are handled without queuing. The clock is read every `stride` messages. After
 * `slice` milliseconds, the remaining messages are queued.
 */
const CALL_PACING = { stride: 1, slice: SLICE_MS }
/**
 * The pacing of other messages, such as one-way calls. It is less strict, because they have no deadline, and
 * reading the clock or queuing would slow down fast one-way calls.
 */
const NON_CALL_PACING = { stride: 16, slice: 5 * SLICE_MS }
/**
 * The maximum time for which queued calls are delayed in order to read more messages, which may include a
 * CANCEL for them.
 */
const MAX_LOOK_AHEAD_MS = 1000
/** Beyond these limits, nothing more is read until some messages are handled. */
const [MAX_QUEUED_MESSAGES, MAX_QUEUED_BYTES] = [32_768, 64 * 2 ** 20]

/** Handles a message; `delay` is undefined if it has not waited. */
type MessageHandler = (message: IncomingMessage, delay: QueueDelay | undefined) => void

/**
 * The messages that a daemon has read, but not handled yet. While the daemon keeps up, it handles messages
 * immediately. Otherwise it alternates between reading everything that has arrived and handling messages for
 * a short time, called a slice.
 *
 * By reading ahead, it learns how long each call has waited, and which calls were cancelled. It reads ahead
 * only if calls are waiting. Other messages, such as one-way calls, have no deadline and cannot be cancelled.
 */
export class Backlog {
  readonly cancellations: Cancellations = new Cancellations()
  readonly #handle: MessageHandler
  readonly #queues = new ConnectionQueues()
  /** The number of calls in the queues. */
  #queuedCalls = 0
  /** Whether a slice is scheduled. New calls are then queued, too. */
  #isBehind = false
  #hasMore = false
  /** When the last slice began, and how many messages it handled, not counting skipped ones. */
  #slice = { start: 0, handled: 0 }
  /** When the last slice ended. A single long call may have filled the whole slice. */
  #pausedAt = 0
  #sliceQuota = FIRST_SLICE_MESSAGES
  /**
   * The milliseconds per message in the last three slices. The minimum is the estimate, so that one long call
   * does not look like overload.
   */
  #recentCosts = [0, 0, 0]

  constructor(handle: MessageHandler) {
    this.#handle = handle
  }

  /** Handles or queues the messages of one read. */
  add(messages: readonly IncomingMessage[], hasMore: boolean, waited: number): void {
    const now = performance.now()
    const hasCalls = this.#queuedCalls > 0 || messages.some(isCall)
    const looksAhead = hasMore && hasCalls
    if (hasCalls) this.cancellations.recordCancels(messages)
    else this.#catchUp(2 * messages.length)
    const mustWait = hasCalls ? this.#isBehind || looksAhead : this.#queues.length > 0
    const handled = mustWait
      ? 0
      : this.#handleWithoutQueuing(messages, hasCalls ? CALL_PACING : NON_CALL_PACING)
    this.#hasMore ||= looksAhead
    if (looksAhead) this.#fallBehind(now)
    if (!this.#isBehind || !hasCalls) this.cancellations.clear()
    for (let index = handled; index < messages.length; index++) {
      const message = copyMessage(messages[index] as IncomingMessage)
      if (isCall(message)) this.#queuedCalls++
      this.#queues.push({ message, arrivedAt: now - waited, size: estimateSize(message.frames) })
    }
    while (this.#queues.length > MAX_QUEUED_MESSAGES || this.#queues.bytes > MAX_QUEUED_BYTES)
      this.#handleNext(performance.now())
  }

  /**
   * Handles up to `count` queued messages, none of which is a call. `add` passes twice the number of new
   * messages, so that the queues shrink.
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
  #handleWithoutQueuing(messages: readonly IncomingMessage[], { stride, slice }: typeof CALL_PACING): number {
    const start = performance.now()
    for (let count = 0; count < messages.length; ) {
      this.#handle(messages[count++] as IncomingMessage, undefined)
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
    this.#sliceQuota = FIRST_SLICE_MESSAGES
    this.#recentCosts = [0, 0, 0]
    setImmediate(() => this.#runSlice())
  }

  #runSlice(): void {
    const start = performance.now()
    const looksAhead = this.#hasMore && start - this.#pausedAt < MAX_LOOK_AHEAD_MS
    this.#hasMore = false
    this.#isBehind = looksAhead || this.#queues.length > 0
    if (!this.#isBehind) {
      this.cancellations.clear()
      return
    }
    setImmediate(() => this.#runSlice())
    if (looksAhead) return
    this.#measureLastSlice(start)
    for (let now = start; this.#sliceHasRoom(now); now = performance.now()) this.#handleNext(now)
    this.#pausedAt = performance.now()
  }

  #measureLastSlice(now: number): void {
    const { start, handled } = this.#slice
    this.#slice = { start: now, handled: 0 }
    if (handled === 0) return
    const cost = (now - start) / handled
    this.#recentCosts = [...this.#recentCosts.slice(1), cost]
    this.#sliceQuota = Math.min(4 * this.#sliceQuota, Math.ceil(SLICE_MS / cost))
  }

  #sliceHasRoom(now: number): boolean {
    return (
      this.#queues.length > 0 && this.#slice.handled < this.#sliceQuota && now - this.#slice.start <= SLICE_MS
    )
  }

  #handleNext(now: number): void {
    const next = this.#queues.shift()
    if (!next) return
    if (isCall(next.message)) this.#queuedCalls--
    const backlog = this.#queues.length * Math.min(...this.#recentCosts)
    const delay: QueueDelay = { waited: now - next.arrivedAt, backlog, isSkipped: false }
    this.#handle(next.message, delay)
    if (!this.cancellations.forget(next.message) && !delay.isSkipped) this.#slice.handled++
  }

  /** Handles all queued messages. */
  flush(): void {
    while (this.#queues.length > 0) this.#handleNext(performance.now())
  }
}

/**
 * Copies a message for the queue. If the transport's own message objects stayed alive in the queue, V8 would
 * allocate all later ones in its old generation (pretenuring). One-way calls would then take 50% longer.
 */
function copyMessage({ frames, key }: IncomingMessage): IncomingMessage {
  return { frames: frames.slice(), key }
}

function isCall({ frames }: IncomingMessage): boolean {
  const command = findCommand(frames)
  return command === 'CALL' || command === 'BATCH'
}
