import { type Frame, pack, type Send } from '../protocol/messages.ts'
import { LARGE } from './fragmentation.ts'
import { hasLarger, idIn, isLast, isUntold, keepsOrder, nameOf, predecessorOf, split } from './fragments.ts'
import { LineSpeed } from './line-speed.ts'

const copyOf = (frame: Frame): Frame => (typeof frame === 'string' ? frame : Buffer.from(frame))

/**
 * Sends messages, splitting large ones into parts that are sent as the peer confirms them. Only one large
 * message is sent at a time, so parts need no message id.
 *
 * Small messages are sent between the parts, so that a call does not time out because another one is large.
 * These messages wait for the large one: a DROP, because the large message may contain the reference; a PING
 * that asks whether everything was read; a call on the large call's result; and items of the same stream.
 *
 * A message that is not large, but too large for a slow network, is split, too. Its parts are sent at once,
 * so it keeps its place in the order.
 */
export class FragmentSender {
  readonly #send: Send
  readonly #unsent: (id: number) => void
  readonly #progressed: (id: number) => void
  /** The remaining parts of the current large message. */
  #large: Generator<Frame[]> | null = null
  /** The current large message. */
  #message: readonly Frame[] = []
  /** The last message that was split. Some of its parts may still be unconfirmed. */
  #last: readonly Frame[] = []
  /** The messages that wait for the current large message. */
  readonly #waiting: Frame[][] = []
  /** The ordering keys of the current and the waiting messages. */
  readonly #names = new Set<string>()
  /** Whether one of these messages makes all later ones wait. */
  #isOrdered = false
  readonly line: LineSpeed = new LineSpeed()
  readonly #idle: (() => void)[] = []

  /**
   * @param unsent - Receives the id of each call that was not sent completely when the connection was lost.
   * @param progressed - Receives the ids of the current and the waiting calls whenever the peer confirms a
   *   part.
   */
  constructor(
    send: Send,
    unsent: (id: number) => void = () => undefined,
    progressed: (id: number) => void = () => undefined,
  ) {
    this.#send = send
    this.#progressed = progressed
    this.#unsent = unsent
  }

  /** Sends a message now, or after a large one. Returns false if there is no connection. */
  readonly send: Send = (frames) =>
    this.#isFree(frames) ? this.#send(frames) : this.#defer(isUntold(frames) ? frames.map(copyOf) : frames)

  #isFree(frames: readonly Frame[]): boolean {
    if (hasLarger(frames, this.line.frame)) return false
    if (!this.#large) return true
    return !this.#isOrdered && !isLast(frames) && !this.#names.has(predecessorOf(frames))
  }

  #defer(frames: Frame[]): boolean {
    if (this.#large && frames[1] === 'CANCEL' && predecessorOf(frames) === nameOf(this.#message)) {
      this.#giveUp()
      return this.#send(frames)
    }
    if (!this.#large && !hasLarger(frames, LARGE)) return this.#sendAtOnce(frames)
    const name = nameOf(frames)
    if (name !== undefined) this.#names.add(name)
    this.#isOrdered ||=
      keepsOrder(frames) || (hasLarger(frames, this.line.frame) && !hasLarger(frames, LARGE))
    if (!this.#large) return this.#begin(frames)
    this.#waiting.push(frames)
    return true
  }

  #sendAtOnce(frames: readonly Frame[]): boolean {
    this.#last = frames
    for (const each of split(frames, this.line)) if (!this.#sendPart(each)) return this.reset()
    return true
  }

  #begin(frames: readonly Frame[]): boolean {
    this.#large = split(frames, this.line)
    this.#message = frames
    this.#last = frames
    return this.#goOn()
  }

  /** Stops sending a message whose call was cancelled, and makes the peer discard its parts. */
  #giveUp(): void {
    this.#large = null
    this.#sendPart(pack('PART', { first: true }))
    this.#goOn()
  }

  /** Handles the peer's confirmation of a part. */
  taken(): void {
    this.line.confirm()
    for (const each of [this.#last, ...this.#waiting])
      if (nameOf(each)?.startsWith('call')) this.#progressed(Number(idIn(each)))
    if (this.#large) this.#goOn()
    if (this.isIdle) this.#settle()
  }

  /** Whether the peer has confirmed all parts. */
  get isIdle(): boolean {
    return this.#large === null && this.line.isIdle
  }

  #settle(): void {
    this.#last = []
    for (const resolve of this.#idle.splice(0)) resolve()
  }

  #goOn(): boolean {
    while (this.#large && this.line.hasRoom) {
      const { value, done } = this.#large.next()
      if (done) this.#large = null
      else if (!this.#sendPart(value)) return this.reset()
    }
    if (!this.#large) this.#sendWaiting()
    return true
  }

  #sendPart(frames: Frame[]): boolean {
    if (frames[1] === 'PART') this.line.sent(frames[3]?.length ?? 0)
    return this.#send(frames)
  }

  #sendWaiting(): void {
    this.#forget()
    for (const each of this.#waiting.splice(0)) {
      if (this.#isFree(each)) this.#send(each)
      else this.#defer(each)
    }
  }

  #forget(): void {
    this.#message = []
    this.#names.clear()
    this.#isOrdered = false
  }

  /** Resolves when the peer has confirmed all parts. */
  async idle(): Promise<void> {
    if (!this.isIdle) await new Promise<void>((resolve) => this.#idle.push(resolve))
  }

  /** Discards the unsent messages, because the connection was lost or replaced. */
  reset(): false {
    this.line.reset()
    // No message was split since the last time that all parts were confirmed
    if (this.#last.length === 0) return false
    const lost = [this.#message, ...this.#waiting.splice(0)]
    this.#large = null
    this.#forget()
    for (const each of lost) if (nameOf(each)?.startsWith('call')) this.#unsent(Number(idIn(each)))
    this.#settle()
    return false
  }
}
