/** An encoded value: its JSON, then its attachments. */
export type SealedFrames = readonly Uint8Array[]

const framesBySealed = new WeakMap<object, SealedFrames>()

/**
 * A value that services forward without decoding it. They need neither its classes nor its schemas, and send
 * the same bytes again. Created by {@link seal}.
 */
export class Sealed<T> {
  readonly #open: (frames: SealedFrames) => unknown

  /** @internal */
  constructor(frames: SealedFrames, open: (frames: SealedFrames) => unknown) {
    framesBySealed.set(this, frames)
    this.#open = open
  }

  /** The size of the encoded value in bytes. */
  get size(): number {
    return framesOf(this).reduce((sum, each) => sum + each.length, 0)
  }

  /**
   * Decodes the value. Each call returns a new copy.
   *
   * @throws {@link BadRequest} if the data is malformed.
   */
  open(): T {
    return this.#open(framesOf(this)) as T
  }

  /** Returns the decoded value, for clients that use plain JSON over ZeroJSON 1.0 or HTTP. */
  toJSON(): T {
    return this.open()
  }
}

/** Returns the frames that are sent for a sealed value. */
export function framesOf(sealed: Sealed<unknown>): SealedFrames {
  return framesBySealed.get(sealed) ?? []
}
