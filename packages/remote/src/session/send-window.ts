import { type Frame, sizeOf } from '../protocol/messages.ts'

/** How many times the peer is asked for confirmation while one window of data is sent. */
const STEPS = 8
/** The maximum number of waiting actions. A correct program never has this many. */
const MOST_WAITING = 100_000

interface Waiting {
  readonly action: () => void
  readonly bytes: number
}

/**
 * Counts the bytes that were sent, but that the peer has not confirmed reading. Beyond the limit, actions
 * that would send more have to wait.
 */
export class SendWindow {
  readonly #most: number
  readonly #ask: () => Promise<unknown>
  /** The bytes sent before the pending request for confirmation. */
  #before = 0
  /** The bytes sent since the last request for confirmation. */
  #since = 0
  #asking = false
  #releasing = false
  readonly #waiting: Waiting[] = []
  /** The bytes that wait to be sent. */
  #held = 0

  /**
   * @param most - The maximum number of unread bytes; -1 means no limit.
   * @param ask - Resolves when the peer has read everything sent until now; rejects if it never will.
   */
  constructor(most: number, ask: () => Promise<unknown>) {
    this.#most = most < 0 ? Number.POSITIVE_INFINITY : most
    this.#ask = ask
  }

  get isFull(): boolean {
    return this.#before + this.#since > this.#most
  }

  /** Whether a new call has to wait, because the window is full or it would overtake waiting calls. */
  get isAwaited(): boolean {
    return this.isFull || this.#waiting.length > 0
  }

  /** Counts a message that was sent. */
  add(frames: readonly Frame[]): void {
    if (this.#most === Number.POSITIVE_INFINITY) return
    this.#since += sizeOf(frames)
    this.#askIfMuch()
  }

  #askIfMuch(): void {
    if (this.#asking || this.#since === 0 || this.#since * STEPS < this.#most) return
    this.#asking = true
    this.#before = this.#since
    const over = (): void => {
      this.#asking = false
      this.#before = 0
      this.#askIfMuch()
      this.#release()
    }
    const answer = this.#ask()
    // The request itself does not count, or each would cause another one
    this.#since = 0
    answer.then(over, () => {
      this.#asking = false
      this.clear()
    })
  }

  /**
   * Queues an action until there is room; it holds `bytes` of memory until then. Returns false if too much is
   * already queued.
   */
  wait(action: () => void, bytes: number = 0): boolean {
    if (this.#waiting.length >= MOST_WAITING || (bytes > 0 && this.#held > this.#most)) return false
    this.#waiting.push({ action, bytes })
    this.#held += bytes
    return true
  }

  /** Runs the queued actions one at a time, because each may fill the window again. */
  #release(): void {
    if (this.#releasing || this.isFull) return
    const next = this.#waiting.shift()
    if (!next) return
    this.#releasing = true
    this.#held -= next.bytes
    next.action()
    setImmediate(() => {
      this.#releasing = false
      this.#release()
    })
  }

  /** Resets the count, because the data in flight was lost with the connection. */
  clear(): void {
    this.#before = 0
    this.#since = 0
    this.#release()
  }
}
