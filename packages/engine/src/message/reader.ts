import { constants } from 'node:buffer'
import { HEAD, type Incoming } from './message.ts'

/** Messages of at least this size get their own buffers, so that each chunk is copied only once. */
const LARGE = 65_536
const MOST_FRAMES = 1_000_000

/** A large message whose frames are being filled. */
interface Unfinished {
  message: Incoming
  frame: number
  filled: number
}

/** Reassembles messages from the chunks of a byte stream. */
export class MessageReader {
  #rest: Buffer = Buffer.alloc(0)
  #unfinished: Unfinished | null = null

  /**
   * @returns the messages that this chunk completes
   * @throws Error if the stream is malformed
   */
  read(piece: Buffer): Incoming[] {
    const found: Incoming[] = []
    let at = this.#unfinished === null ? 0 : this.#fill(piece, 0, found)
    if (this.#unfinished !== null) return found
    const data = this.#rest.length === 0 ? piece : Buffer.concat([this.#rest, piece.subarray(at)])
    if (this.#rest.length > 0) at = 0
    this.#rest = this.#parse(data, at, found)
    return found
  }

  #parse(data: Buffer, start: number, found: Incoming[]): Buffer {
    let at = start
    while (data.length - at >= 8 * HEAD) {
      const count = data.readDoubleLE(at)
      if (!(count >= 1 && count <= MOST_FRAMES)) throw new Error('The stream of messages is damaged')
      const body = at + 8 * (HEAD + count)
      if (data.length < body) break
      const message = headOf(data, at)
      const sizes = sizesOf(data, at + 8 * HEAD, count)
      const size = sizes.reduce((sum, each) => sum + each, 0)
      if (body + size <= data.length) {
        message.frames = cut(data, body, sizes)
        found.push(message)
        at = body + size
        continue
      }
      if (size < LARGE) break
      message.frames = sizes.map((each) => Buffer.allocUnsafeSlow(each))
      this.#unfinished = { message, frame: 0, filled: 0 }
      at = this.#fill(data, body, found)
    }
    // Copy the remainder, so that a few bytes do not keep a whole chunk alive
    return at < data.length ? Buffer.from(data.subarray(at)) : Buffer.alloc(0)
  }

  /** Copies data into the unfinished message, and returns the offset of the next message. */
  #fill(data: Buffer, start: number, found: Incoming[]): number {
    let at = start
    while (this.#unfinished !== null) {
      const { message, frame, filled } = this.#unfinished
      const target = message.frames[frame]
      if (target === undefined) {
        found.push(message)
        this.#unfinished = null
        break
      }
      const copied = data.copy(target, filled, at)
      at += copied
      if (filled + copied < target.length) {
        this.#unfinished.filled += copied
        break
      }
      this.#unfinished.frame++
      this.#unfinished.filled = 0
    }
    return at
  }
}

function headOf(data: Buffer, at: number): Incoming {
  return {
    kind: data.readDoubleLE(at + 8),
    task: data.readDoubleLE(at + 16),
    time: data.readDoubleLE(at + 24),
    engine: data.readDoubleLE(at + 32),
    frames: [],
  }
}

function sizesOf(data: Buffer, at: number, count: number): number[] {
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

function cut(data: Buffer, start: number, sizes: readonly number[]): Buffer[] {
  let at = start
  return sizes.map((size) => {
    const frame = data.subarray(at, at + size)
    at += size
    return frame
  })
}
