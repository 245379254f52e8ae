import { constants } from 'node:buffer'
import { HEADER_FIELDS, type IncomingMessage } from './message.ts'

/** Messages of at least this size get their own buffers, so that each chunk is copied only once. */
const LARGE_MESSAGE_BYTES = 65_536
const MAX_FRAMES = 1_000_000
const EMPTY = Buffer.alloc(0)

/** A large message whose frames are being filled. */
interface PartialMessage {
  message: IncomingMessage
  frame: number
  filled: number
}

/** Reassembles messages from the chunks of a byte stream. */
export class MessageReader {
  #remainder: Buffer = EMPTY
  #partialMessage: PartialMessage | null = null

  /**
   * Parses the next chunk of the byte stream.
   *
   * @returns the messages that this chunk completes
   * @throws Error if the stream is malformed
   */
  read(piece: Buffer): IncomingMessage[] {
    const found: IncomingMessage[] = []
    let at = this.#partialMessage === null ? 0 : this.#fill(piece, 0, found)
    if (this.#partialMessage !== null) return found
    const data = this.#remainder.length === 0 ? piece : Buffer.concat([this.#remainder, piece.subarray(at)])
    if (this.#remainder.length > 0) at = 0
    this.#remainder = this.#parse(data, at, found)
    return found
  }

  #parse(data: Buffer, start: number, found: IncomingMessage[]): Buffer {
    let at = start
    while (data.length - at >= 8 * HEADER_FIELDS) {
      const count = data.readDoubleLE(at)
      if (!(count >= 1 && count <= MAX_FRAMES)) throw new Error('The stream of messages is damaged')
      const body = at + 8 * (HEADER_FIELDS + count)
      if (data.length < body) break

      const message = readHeader(data, at)
      const sizes = readFrameSizes(data, at + 8 * HEADER_FIELDS, count)
      const size = sizes.reduce((sum, each) => sum + each, 0)

      if (body + size <= data.length) {
        message.frames = sliceFrames(data, body, sizes)
        found.push(message)
        at = body + size
        continue
      }

      if (size < LARGE_MESSAGE_BYTES) break
      message.frames = sizes.map((each) => Buffer.allocUnsafeSlow(each))
      this.#partialMessage = { message, frame: 0, filled: 0 }
      at = this.#fill(data, body, found)
    }

    // Copy the remainder, so that a few bytes do not keep a whole chunk alive
    return at < data.length ? Buffer.from(data.subarray(at)) : EMPTY
  }

  /** Copies data into the unfinished message, and returns the offset of the next message. */
  #fill(data: Buffer, start: number, found: IncomingMessage[]): number {
    let at = start
    while (this.#partialMessage !== null) {
      const { message, frame, filled } = this.#partialMessage
      const target = message.frames[frame]
      if (target === undefined) {
        found.push(message)
        this.#partialMessage = null
        break
      }

      const copied = data.copy(target, filled, at)
      at += copied
      if (filled + copied < target.length) {
        this.#partialMessage.filled += copied
        break
      }
      this.#partialMessage.frame++
      this.#partialMessage.filled = 0
    }
    return at
  }
}

function readHeader(data: Buffer, at: number): IncomingMessage {
  return {
    kind: data.readDoubleLE(at + 8),
    task: data.readDoubleLE(at + 16),
    time: data.readDoubleLE(at + 24),
    engine: data.readDoubleLE(at + 32),
    frames: [],
  }
}

function readFrameSizes(data: Buffer, at: number, count: number): number[] {
  const sizes: number[] = []
  for (let index = 0; index < count; index++) {
    const size = data.readDoubleLE(at + 8 * index)
    if (!(size >= 0)) throw new Error('The stream of messages is damaged')
    if (size > constants.MAX_LENGTH)
      throw new Error(`A value of ${size} bytes is larger than this Node.js can hold`)
    sizes.push(size)
  }
  return sizes
}

function sliceFrames(data: Buffer, start: number, sizes: readonly number[]): Buffer[] {
  let at = start
  return sizes.map((size) => {
    const frame = data.subarray(at, at + size)
    at += size
    return frame
  })
}
