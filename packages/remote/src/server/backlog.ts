// `setImmediate` is imported, because fake timers in a program's tests replace the global function, which
// would stall the daemon
import { setImmediate } from 'node:timers'
import { estimateSize, findCommand, type QueueDelay } from '../protocol/messages.ts'
import type { IncomingMessage } from '../transport/server-socket.ts'
import { Cancellations } from './cancellations.ts'
import { ConnectionQueues } from './connection-queues.ts'

/**
 * The maximum duration of a slice, which is a period in which the daemon handles messages and reads no new
 * ones. Arrival times are recorded when messages are read, so short slices keep them accurate.
 */
const SLICE_MS = 10
/**
 * The maximum number of messages in the first slice. For later slices, the limit is computed from the
 * measured time per message. `SLICE_MS` alone is not enough, because it misses the work that methods do after
 * an `await`.
 */
const FIRST_SLICE_MESSAGES = 16
/**
 * Limits how long calls are handled directly, without being queued. The clock is read after every `stride`
 * messages. Once `slice` milliseconds have passed, the remaining messages are queued.
 */
const CALL_PACING = { stride: 1, slice: SLICE_MS }
/**
 * Like {@link CALL_PACING}, for other messages such as one-way calls. The limits are looser, because these
 * messages have no deadline, and reading the clock or queuing would slow them down.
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
 * Reading ahead shows the daemon how long each call has waited, and which calls were cancelled. It reads
 * ahead only while two-way calls are waiting, because other messages have no deadline and cannot be
 * cancelled.
 */
export class Backlog {
  readonly cancellations: Cancellations = new Cancellations()
  readonly #handle: MessageHandler
  readonly #queues = new ConnectionQueues()
  /** The number of calls in the queues. */
  #queuedCalls = 0
  /**
   * Whether the daemon has fallen behind, so that a slice is scheduled. While this is true, new calls are
   * queued.
   */
  #isBehind = false
  #hasMore = false
  /** When the last slice began, and how many messages it handled. Calls that were skipped are not counted. */
  #slice = { start: 0, handled: 0 }
  /**
   * When the last slice ended. `MAX_LOOK_AHEAD_MS` counts from here and not from the slice's start, because
   * one long call can make a slice last any time.
   */
  #pausedAt = 0
  #sliceQuota = FIRST_SLICE_MESSAGES
  /**
   * The milliseconds per message in each of the last three slices. The smallest value is used to estimate the
   * backlog, so that one long call does not look like overload.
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
    const handledCount = mustWait
      ? 0
      : this.#handleWithoutQueuing(messages, hasCalls ? CALL_PACING : NON_CALL_PACING)
    this.#hasMore ||= looksAhead
    if (looksAhead) this.#fallBehind(now)
    if (!this.#isBehind || !hasCalls) this.cancellations.clear()
    for (let index = handledCount; index < messages.length; index++) {
      const message = copyMessage(messages[index] as IncomingMessage)
      if (isCall(message)) this.#queuedCalls++
      this.#queues.push({ message, arrivedAt: now - waited, size: estimateSize(message.frames) })
    }
    while (this.#queues.length > MAX_QUEUED_MESSAGES || this.#queues.bytes > MAX_QUEUED_BYTES)
      this.#handleNext(performance.now())
  }

  /**
   * Handles up to `count` queued messages. It is used only while no calls are queued. `add` passes twice the
   * number of new messages as `count`, so that the queues shrink faster than they grow.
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
 * Copies a message for the queue. Queued objects live long. If they were the transport's own objects, V8
 * would start to allocate all of the transport's messages in the old generation (pretenuring). One-way calls
 * would then take 50% longer.
 */
function copyMessage({ frames, key }: IncomingMessage): IncomingMessage {
  return { frames: frames.slice(), key }
}

function isCall({ frames }: IncomingMessage): boolean {
  const command = findCommand(frames)
  return command === 'CALL' || command === 'BATCH'
}
