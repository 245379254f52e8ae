import { type Frame, pack, type Send } from '../protocol/messages.ts'
import { LARGE } from './fragmentation.ts'
import { hasLarger, idIn, isLast, isUntold, keepsOrder, nameOf, predecessorOf, split } from './fragments.ts'
import { LineSpeed } from './line-speed.ts'

const copyOf = (frame: Frame): Frame => (typeof frame === 'string' ? frame : Buffer.from(frame))

/**
 * Sends messages. Large ones are sent as the peer takes in their parts, one after the other, so parts need not say which message they belong to.
 * Small messages are sent between the parts, or a call would time out because another one is large. Some wait for the large message: a DROP, because
 * the message may contain the reference; a PING that asks whether everything was read; a call on the result of the large one; items of the same
 * stream.
 *
 * A message that is not large, but too large for a slow line, is split, too. Its parts are sent at once, so it keeps its place in the order.
 */
export class FragmentSender {
  readonly #send: Send
  readonly #unsent: (id: number) => void
  readonly #progressed: (id: number) => void
  /** What is left of a large message. */
  #large: Generator<Frame[]> | null = null
  /** That message. */
  #message: readonly Frame[] = []
  /** The last one whose parts were sent, of which some may not have been taken in yet. */
  #last: readonly Frame[] = []
  /** What comes after it. */
  readonly #waiting: Frame[][] = []
  /** The names of all these. */
  readonly #names = new Set<string>()
  /** Whether one of them has everything wait. */
  #isOrdered = false
  readonly line: LineSpeed = new LineSpeed()
  readonly #idle: (() => void)[] = []

  /**
   * @param unsent - Is told the ids of calls that were not sent to their end when the connection was lost.
   * @param progressed - Is told those of calls that are being sent, or wait for that, when the other side has taken in a part.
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

  /** Sends a message, now or after a large one; false when there is no connection. */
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

  /** What was given up need not be sent to its end; the other side forgets what it has of it. */
  #giveUp(): void {
    this.#large = null
    this.#sendPart(pack('PART', { first: true }))
    this.#goOn()
  }

  /** The other side has taken in a part. */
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

  /** Resolves when the other side has taken in what was large. */
  async idle(): Promise<void> {
    if (!this.isIdle) await new Promise<void>((resolve) => this.#idle.push(resolve))
  }

  /** The connection is another one, or gone: what was not sent is lost with it. */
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
