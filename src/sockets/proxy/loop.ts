import { POLLIN, POLLOUT } from '../../raw/generated/constants.ts'
import type { Internals } from '../base/socket.ts'
import type { WaitQueue } from '../io/core.ts'
import { Forwarder, type Traffic } from './forwarder.ts'

/** The sockets of a proxy. */
export interface Ends {
  readonly front: Internals
  readonly back: Internals
  readonly capture: Internals | null
}

/**
 * A running proxy, until one of its sockets is closed or fails. It runs on the event loop instead of a
 * thread, and forwards 512 messages in each direction at a time. So two threads never use one socket, exit
 * needs no special handling, and capture, pause and statistics need no protocol. Frames stay inside libzmq;
 * JavaScript does not copy them.
 */
export class ProxyLoop implements WaitQueue {
  readonly done: Promise<void>
  readonly #ends: Ends
  readonly #sockets: Internals[]
  readonly #forth: Forwarder
  readonly #back: Forwarder | null
  #resolve: () => void = () => undefined
  #reject: (reason: unknown) => void = () => undefined
  #paused = false
  #ended = false

  constructor(ends: Ends) {
    const { front, back, capture } = ends
    this.#ends = ends
    this.#sockets = [...new Set(capture ? [front, back, capture] : [front, back])]
    this.#forth = new Forwarder(front, back, capture)
    this.#back = front === back ? null : new Forwarder(back, front, capture)
    this.done = new Promise((resolve, reject) => {
      this.#resolve = resolve
      this.#reject = reject
    })
    for (const { core } of this.#sockets) core.add(this)
  }

  /** The traffic from the front-end to the back-end, and in the opposite direction. */
  get traffic(): { forth: Traffic; back: Traffic } {
    return { forth: this.#forth.traffic, back: (this.#back ?? this.#forth).traffic }
  }

  /** Whether it waits for messages. */
  get waiting(): boolean {
    return !this.#ended && !this.#paused
  }

  get ended(): boolean {
    return this.#ended
  }

  /**
   * Forwards the available messages, and then waits on all sockets, because a full socket may become writable
   * again.
   */
  serve(): void {
    if (!this.waiting) return
    try {
      this.#moveAll()
    } catch (error) {
      this.#finish(error)
      return
    }
    for (const { core } of this.#sockets) core.wait()
  }

  /**
   * Forwards until no direction is ready, or two rounds in a row move nothing. One such round may be chance:
   * a socket can stop being ready.
   */
  #moveAll(): void {
    for (let idle = 0; idle < 2; ) {
      const ready = this.#ready
      if (ready.length === 0) return
      idle = ready.filter((lane) => lane.move()).length > 0 ? 0 : idle + 1
    }
  }

  /**
   * The directions that can forward now. Each socket's events are read once, after all other calls. Reading
   * them clears the descriptor, so a change that is ignored here would never be reported again.
   */
  get #ready(): Forwarder[] {
    const front = this.#ends.front.core.events()
    const back = this.#ends.back.core.events()
    const capture = this.#ends.capture?.core.events() ?? POLLOUT
    if (!(capture & POLLOUT)) return []
    const ready = []
    if ((front & POLLIN || this.#forth.hasAhead) && back & POLLOUT) ready.push(this.#forth)
    if (this.#back && (back & POLLIN || this.#back.hasAhead) && front & POLLOUT) ready.push(this.#back)
    return ready.filter((lane) => lane.hasBudget)
  }

  pause(): void {
    this.#paused = true
    for (const { core } of this.#sockets) core.servePending()
  }

  resume(): void {
    this.#paused = false
    this.serve()
  }

  /** One of the sockets was closed. */
  end(): void {
    this.#finish()
  }

  #finish(error?: unknown): void {
    if (this.#ended) return
    this.#ended = true
    this.#forth.end()
    this.#back?.end()
    for (const { core } of [this.#ends.front, this.#ends.back]) if (!core.closed) core.close()
    if (error === undefined) this.#resolve()
    else this.#reject(error)
  }
}
