import { nextTick } from '../../common/timers.ts'

/** The maximum number of messages that are read from libzmq before the program asks for them. */
export const MAX_PREFETCH = 256
/**
 * The number of consecutive messages that are read singly before batching starts. This keeps
 * request-reply round trips fast, because batching costs a `nextTick` callback.
 */
const MESSAGES_BEFORE_BATCHING = 2
const DEFAULT_HIGH_WATER_MARK = 1000

/** A reason to read one message at a time. */
export type Restriction =
  /** The program must handle each message before the next is read. */
  | 'lockstep'
  /** The socket keeps only the latest message, and libzmq cannot replace a message that was read ahead. */
  | 'conflate'
  /** Other code also receives from the C socket, and would miss any message that was read ahead. */
  | 'otherReader'
  /** A proxy forwards messages without copying them out of libzmq. */
  | 'proxy'
  /**
   * The subscriptions have changed, so libzmq may hold messages that no longer match. Reading ahead would
   * make libzmq discard those messages too early: the program may still subscribe again before its next
   * receive. This restriction ends when libzmq's queue is empty.
   */
  | 'unwanted'

/**
 * Decides how many messages a socket reads from libzmq in one batch. The batch size is the number of messages
 * that the program has received since it last returned to the event loop. So the batches grow in a tight
 * loop, and nothing is read ahead for a program that awaits I/O between messages.
 */
export class ReadAhead {
  /**
   * The number of messages that were read since libzmq's queue was last empty, up to `MESSAGES_BEFORE_BATCHING`.
   */
  #consecutiveCount = 0
  /**
   * The number of messages read since the last call to `#startCounting`. It is the size of the next batch.
   */
  #count = 0
  #isCounting = false
  /**
   * The restrictions that apply. The set is created on first use, because most sockets have no restriction.
   */
  #restrictions: Set<Restriction> | null = null
  /** Whether a restriction other than `unwanted` applies. */
  #readsOneAtATime = false
  #highWaterMark = DEFAULT_HIGH_WATER_MARK
  /** The number of frames in the last message that was read; 0 before the first. */
  #lastFrameCount = 0

  /** Adds a restriction, or removes it if `applies` is false. */
  restrict(reason: Restriction, applies = true): void {
    if (applies === this.has(reason)) return
    this.#restrictions ??= new Set()
    if (applies) this.#restrictions.add(reason)
    else this.#restrictions.delete(reason)
    this.#readsOneAtATime = this.#restrictions.size > (this.has('unwanted') ? 1 : 0)
  }

  has(reason: Restriction): boolean {
    return this.#restrictions?.has(reason) === true
  }

  /** Records the socket's `receiveHighWaterMark`, for which 0 means no limit. */
  setHighWaterMark(mark: number): void {
    this.#highWaterMark = mark || MAX_PREFETCH
  }

  /** Whether the program may get several messages in one call. */
  get allowsBatches(): boolean {
    return !this.has('lockstep')
  }

  /** Whether a message may be read from libzmq and stored until the program asks for it. */
  get mayStore(): boolean {
    return !this.has('otherReader')
  }

  /**
   * Returns the number of messages to read in one batch, at most `wanted`.
   *
   * @param mayBreakMessages - Whether libzmq may corrupt a multipart message while a batch is being read.
   */
  limit(wanted: number, mayBreakMessages = false): number {
    if (this.#readsOneAtATime || (mayBreakMessages && this.#lastFrameCount !== 1)) return 1
    return Math.min(wanted, this.#highWaterMark, MAX_PREFETCH)
  }

  /** Returns the limit for the next read. Call it only when the program has taken all earlier messages. */
  nextLimit(): number {
    if (this.#consecutiveCount < MESSAGES_BEFORE_BATCHING || this.#readsOneAtATime || this.has('unwanted'))
      return 1
    if (!this.#isCounting) this.#startCounting()
    return Math.max(1, this.#count)
  }

  /**
   * Counts messages until a `nextTick` callback runs, which happens after the pending microtasks.
   * `setImmediate` is avoided, because it would cost a system call.
   */
  #startCounting(): void {
    this.#count = 0
    this.#isCounting = true
    nextTick(this.#stopCounting)
  }

  readonly #stopCounting = (): void => {
    this.#isCounting = false
  }

  /** Records the number of frames in the message that was read last. Call it after every successful read. */
  recordFrames(count: number): void {
    this.#lastFrameCount = count
  }

  /** Records how many messages were read in a batch whose size was chosen by {@link nextLimit}. */
  record(messages: number): void {
    if (messages === 0) this.restrict('unwanted', false)
    this.#consecutiveCount =
      messages === 0 ? 0 : Math.min(this.#consecutiveCount + messages, MESSAGES_BEFORE_BATCHING)
    this.#count = Math.min(this.#count + messages, MAX_PREFETCH)
  }
}
