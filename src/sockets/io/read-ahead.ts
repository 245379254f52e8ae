import { nextTick } from '../../common/timers.ts'

/** The maximum number of messages that are read from libzmq before the program asks for them. */
export const MAX_PREFETCH = 256
/** The messages in a row that are read without scheduling a tick, which would slow down round trips. */
const UNCOUNTED_MESSAGES = 2

/**
 * Decides how many messages a socket reads when the program asks for one: as many as the program has already
 * taken without returning to the event loop. So a program that awaits other work between messages gets them singly.
 */
export class ReadAhead {
  /** The number of messages that were read since libzmq last had none. */
  #inRow = 0
  /** The number of messages that were read since counting began. */
  #count = 0
  #isCounting = false

  /** Returns the limit for the next read. Call it only when the program has taken all earlier messages. */
  nextLimit(): number {
    if (this.#inRow < UNCOUNTED_MESSAGES) return 1
    if (!this.#isCounting) this.#startCounting()
    return Math.max(1, this.#count)
  }

  /** Counts until the next tick, which follows all microtasks. An immediate would cost a system call. */
  #startCounting(): void {
    this.#count = 0
    this.#isCounting = true
    nextTick(this.#stopCounting)
  }

  readonly #stopCounting = (): void => {
    this.#isCounting = false
  }

  /** Records the number of messages that a read has returned. */
  record(messages: number): void {
    this.#inRow = messages === 0 ? 0 : Math.min(this.#inRow + messages, UNCOUNTED_MESSAGES)
    this.#count = Math.min(this.#count + messages, MAX_PREFETCH)
  }
}
