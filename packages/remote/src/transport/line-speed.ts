import { LARGE_FRAME_BYTES } from './fragmentation.ts'

/**
 * The maximum frame size until the connection has proved to be fast. With the default heartbeats, a frame of
 * this size arrives in time at 44 kbit/s or more.
 */
export const MIN_FRAME_BYTES = 16_384
const MAX_PART_BYTES = LARGE_FRAME_BYTES / 4
/** The longest time that sending one frame should take. */
const MAX_FRAME_MS = 500
/**
 * The frame size can grow to at most this multiple of the bytes that were confirmed during one measurement. A
 * network may let a short burst pass quickly, so a small sample can overstate its speed.
 */
const MAX_GROWTH_FACTOR = 4
/** The lower bound for the number of unconfirmed parts. */
const MIN_PARTS_IN_FLIGHT = 2
/**
 * The upper bound for the number of unconfirmed parts. It limits the memory that each end needs in addition
 * to the whole frame.
 */
const MAX_PARTS_IN_FLIGHT = 32
/** If a part takes longer than this, it delays other messages too much, so fewer parts are sent at once. */
const SLOW_PART_MS = 400

/**
 * Measures a connection's speed from the parts that its peer confirms, and derives the maximum frame size.
 *
 * libzmq counts only a complete frame as a sign that the peer is alive. If one frame takes longer to arrive
 * than the heartbeat timeout, libzmq ends the connection. So frames begin small on each connection, and grow
 * with the measured speed.
 */
export class LineSpeed {
  /** Whether the peer accepts parts of frames below `LARGE_FRAME_BYTES`. */
  acceptsSmallParts = true
  #frameBytes = MIN_FRAME_BYTES
  /** The unconfirmed parts, each with the total of confirmed bytes at the time it was sent. */
  readonly #inFlight: { at: number; size: number; confirmed: number }[] = []
  #confirmedBytes = 0
  #maxInFlight = 4

  /** The size in bytes above which frames are sent in parts. */
  get frameBytes(): number {
    return this.acceptsSmallParts ? this.#frameBytes : LARGE_FRAME_BYTES
  }

  /** The size of a part in bytes. */
  get partBytes(): number {
    return Math.min(this.#frameBytes, MAX_PART_BYTES)
  }

  get hasRoom(): boolean {
    return this.#inFlight.length < this.#maxInFlight
  }

  get isIdle(): boolean {
    return this.#inFlight.length === 0
  }

  /** Records a part that was sent. */
  recordSent(size: number): void {
    this.#inFlight.push({ at: performance.now(), size, confirmed: this.#confirmedBytes })
  }

  /** Records the peer's confirmation of the oldest part. */
  confirm(): void {
    const part = this.#inFlight.shift()
    if (!part) return
    this.#confirmedBytes += part.size
    const roundTripMs = performance.now() - part.at
    this.#maxInFlight =
      roundTripMs > SLOW_PART_MS
        ? Math.max(MIN_PARTS_IN_FLIGHT, this.#maxInFlight - 1)
        : Math.min(MAX_PARTS_IN_FLIGHT, this.#maxInFlight + 1)
    const fittingBytes =
      (this.#confirmedBytes - part.confirmed) * Math.min(MAX_GROWTH_FACTOR, MAX_FRAME_MS / roundTripMs)
    this.#frameBytes = Math.min(LARGE_FRAME_BYTES, Math.max(this.#frameBytes, Math.floor(fittingBytes)))
  }

  /**
   * Resets the frame size to the minimum after the connection has ended. It may have ended because the
   * network has become slow.
   */
  reset(): void {
    this.#inFlight.length = 0
    this.#frameBytes = MIN_FRAME_BYTES
  }
}
