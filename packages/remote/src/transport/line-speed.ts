import { LARGE } from './fragmentation.ts'

/** The size of frames until the line has shown that it is faster. With the default heartbeats, that needs 44 kbit/s. */
export const SMALLEST = 16_384
const LARGEST_PART = LARGE / 4
/** Milliseconds that a frame should take at most. */
const FRAME_TIME = 500
/** A line may let a few bytes pass at once. So a frame is at most so many times as large as what was measured. */
const TRUST = 4
/** So many parts are on their way at once, at least and at most: neither end has more of a large frame in memory than that, and the frame. */
const [LEAST, MOST] = [2, 32]
/** Parts that take more milliseconds have others behind them wait too long, so fewer are sent at once. */
const LONG = 400

/**
 * Measures a connection by the parts that its peer confirms. libzmq notices a live peer only between frames, so a frame that takes longer than the
 * heartbeat timeout ends the connection. Frames therefore begin small on each connection, and grow with the measured speed.
 */
export class LineSpeed {
  /** Whether the peer expects parts also for frames that are not large. */
  takesSmallParts = true
  #frame = SMALLEST
  /** The parts that were not confirmed yet, with the bytes that were confirmed when they were sent. */
  readonly #ahead: { at: number; size: number; confirmed: number }[] = []
  #confirmed = 0
  #most = 4

  /** Frames with more bytes are sent in parts. */
  get frame(): number {
    return this.takesSmallParts ? this.#frame : LARGE
  }

  /** The size of a part. */
  get part(): number {
    return Math.min(this.#frame, LARGEST_PART)
  }

  get hasRoom(): boolean {
    return this.#ahead.length < this.#most
  }

  get isIdle(): boolean {
    return this.#ahead.length === 0
  }

  /** A part was sent. */
  sent(size: number): void {
    this.#ahead.push({ at: performance.now(), size, confirmed: this.#confirmed })
  }

  /** The peer has confirmed the oldest part. */
  confirm(): void {
    const part = this.#ahead.shift()
    if (!part) return
    this.#confirmed += part.size
    const time = performance.now() - part.at
    this.#most = time > LONG ? Math.max(LEAST, this.#most - 1) : Math.min(MOST, this.#most + 1)
    const fitting = (this.#confirmed - part.confirmed) * Math.min(TRUST, FRAME_TIME / time)
    this.#frame = Math.min(LARGE, Math.max(this.#frame, Math.floor(fitting)))
  }

  /** The connection has ended, perhaps because the line has become slow. */
  reset(): void {
    this.#ahead.length = 0
    this.#frame = SMALLEST
  }
}
