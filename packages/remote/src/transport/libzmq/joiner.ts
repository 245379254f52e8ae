import { performance } from 'node:perf_hooks'
// `setImmediate` is imported, because fake timers in a program's tests replace the global function
import { setImmediate } from 'node:timers'
import { toLine } from '../../protocol/joined.ts'
import type { Frame, Send } from '../../protocol/messages.ts'

/** The message that makes libzmq write the lines that it holds. It does not reach the peer. */
const FLUSH = ''
/** A message after a longer pause begins no burst. */
const PAUSE_MS = 1
/**
 * A longer burst is written in parts, so that the peer works meanwhile. With the 0.2 ms of direct sockets, 64 calls
 * would often leave as one part, and both ends would take turns to wait for each other.
 */
const BATCH_WINDOW_MS = 0.05
/** The fewest messages in such a part. A thread that alternates between many peers would otherwise join none. */
const MIN_BATCH_MESSAGES = 16

/** The way to one peer, on a socket for which `enableJoining` has succeeded. */
interface JoiningRoute {
  sendMessage: Send
  /** Sends a message of one frame. */
  sendLine(line: string): boolean
  /** Returns how often the socket has been read. */
  countReads(): number
}

/**
 * Sends to a peer that accepts joined frames. A message that follows a read or a pause is sent at once, by itself.
 * Any other begins a burst, which lasts until the next `setImmediate`. libzmq holds a burst's messages until then, but
 * for at most 5 ms, and joins them. `process.nextTick` would be too early: it follows the read of each socket, so a
 * thread with many sockets would pay for a flush with almost every message.
 *
 * After a burst of several messages, the next message begins a burst, too. Otherwise each round trip would split
 * one call off its group. libzmq still writes it at once if it follows a pause of 5 ms.
 */
export class Joiner {
  readonly #route: JoiningRoute
  /** The number of messages in the current burst; 0 if there is none. */
  #burstLength = 0
  #lastBurstLength = 0
  /** When the last message was sent by itself, and the number of reads until then. */
  #sentAt = 0
  #readCount = -1
  /** The number of lines that libzmq may hold, and when the oldest was sent. */
  #heldCount = 0
  #heldSince = 0

  constructor(route: JoiningRoute) {
    this.#route = route
  }

  /** Returns whether the message was accepted for sending. */
  send(frames: Frame[]): boolean {
    const now = performance.now()
    const line = this.#isInBurst(now) ? toLine(frames) : null
    return line === null ? this.#sendAlone(frames) : this.#hold(line, now)
  }

  get #expectsBurst(): boolean {
    return this.#lastBurstLength > 1
  }

  #isInBurst(now: number): boolean {
    if (this.#burstLength > 0 || this.#expectsBurst) return true
    return this.#readCount === this.#route.countReads() && now - this.#sentAt < PAUSE_MS
  }

  /** Sends an ordinary message, before which libzmq writes the lines that it holds. */
  #sendAlone(frames: Frame[]): boolean {
    const isSent = this.#route.sendMessage(frames)
    this.#sentAt = performance.now()
    this.#readCount = this.#route.countReads()
    this.#heldCount = 0
    return isSent
  }

  #hold(line: string, now: number): boolean {
    if (!this.#route.sendLine(line)) return false
    if (this.#burstLength === 0) this.#beginBurst()
    this.#burstLength++
    if (this.#heldCount++ === 0) this.#heldSince = now
    if (this.#heldCount >= MIN_BATCH_MESSAGES && now - this.#heldSince >= BATCH_WINDOW_MS) this.#flush()
    return true
  }

  #beginBurst(): void {
    // An unexpected burst includes the message that was sent by itself just before
    if (!this.#expectsBurst) this.#burstLength = 1
    setImmediate(this.#endBurst)
  }

  readonly #endBurst = (): void => {
    this.#lastBurstLength = this.#burstLength
    this.#burstLength = 0
    this.#flush()
  }

  #flush(): void {
    if (this.#heldCount > 0) this.#route.sendLine(FLUSH)
    this.#heldCount = 0
  }
}
