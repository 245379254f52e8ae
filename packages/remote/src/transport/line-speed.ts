import { LARGE } from './fragmentation.ts'

/**
 * The frame size until the connection has proved to be faster. With the default heartbeats, this size needs
 * 44 kbit/s.
 */
export const SMALLEST = 16_384
const LARGEST_PART = LARGE / 4
/** The longest time that sending one frame should take. */
const FRAME_TIME = 500
/**
 * A network may let a short burst pass quickly. So a frame is at most this many times as large as the
 * measured data.
 */
const TRUST = 4
/**
 * The range for the number of parts in flight. It limits the memory that each end needs besides the frame
 * itself.
 */
const [LEAST, MOST] = [2, 32]
/** If a part takes longer than this, it delays other messages too much, so fewer parts are sent at once. */
const LONG = 400

/**
 * Measures a connection's speed from the parts that its peer confirms. libzmq notices a live peer only
 * between frames, so a frame that takes longer than the heartbeat timeout ends the connection. Frames
 * therefore begin small on each connection, and grow with the measured speed.
 */
export class LineSpeed {
  /** Whether the peer also accepts parts of frames that are not large. */
  takesSmallParts = true
  #frame = SMALLEST
  /** The unconfirmed parts, each with the total of confirmed bytes at the time it was sent. */
  readonly #ahead: { at: number; size: number; confirmed: number }[] = []
  #confirmed = 0
  #most = 4

  /** The size in bytes above which frames are sent in parts. */
  get frame(): number {
    return this.takesSmallParts ? this.#frame : LARGE
  }

  /** The size of a part in bytes. */
  get part(): number {
    return Math.min(this.#frame, LARGEST_PART)
  }

  get hasRoom(): boolean {
    return this.#ahead.length < this.#most
  }

  get isIdle(): boolean {
    return this.#ahead.length === 0
  }

  /** Records a part that was sent. */
  sent(size: number): void {
    this.#ahead.push({ at: performance.now(), size, confirmed: this.#confirmed })
  }

  /** Records the peer's confirmation of the oldest part. */
  confirm(): void {
    const part = this.#ahead.shift()
    if (!part) return
    this.#confirmed += part.size
    const time = performance.now() - part.at
    this.#most = time > LONG ? Math.max(LEAST, this.#most - 1) : Math.min(MOST, this.#most + 1)
    const fitting = (this.#confirmed - part.confirmed) * Math.min(TRUST, FRAME_TIME / time)
    this.#frame = Math.min(LARGE, Math.max(this.#frame, Math.floor(fitting)))
  }

  /**
   * Returns to the smallest frames. The connection has ended, perhaps because the network has become slow.
   */
  reset(): void {
    this.#ahead.length = 0
    this.#frame = SMALLEST
  }
}
