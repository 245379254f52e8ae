import type { TooLarge } from '../../common/errors.ts'
import type { Encoder } from '../../protocol/encoder.ts'
import { type Frame, packText } from '../../protocol/messages.ts'

/** What goes in one message: so many items, and about so many bytes and attachments. */
const [BATCH, BATCH_BYTES, BATCH_FRAMES] = [64, 128 * 1024, 100]

/**
 * Items of a stream that go in one message. Each is encoded as it comes, and its bytes are copied: who yields an object or a buffer may change
 * it, and yield it again.
 */
export class Items {
  /** The number of the first. */
  readonly seq: number
  readonly #id: number
  readonly #encoder: Encoder
  #json = ''
  #extensions = ''
  #count = 0
  #bytes = 0

  /** @param id - That of the stream. */
  constructor(id: number, seq: number, encoder: Encoder) {
    this.#id = id
    this.seq = seq
    this.#encoder = encoder
  }

  /** The number of the item that comes after them. */
  get next(): number {
    return this.seq + this.#count
  }

  get bytes(): number {
    return this.#bytes
  }

  get isFull(): boolean {
    const { length } = this.#encoder.frames
    return this.#count >= BATCH || this.#bytes >= BATCH_BYTES || length >= BATCH_FRAMES
  }

  /** @throws TypeError for what cannot travel, {@link TooLarge}; the others are not touched by that. */
  add(value: unknown): void {
    const json = this.#include(value)
    this.#json += this.#count === 0 ? json : `,${json}`
    this.#count++
  }

  /** Sets the annotations of the first item. It throws as {@link add} does. */
  annotate(annotations: object): void {
    this.#extensions = `,"extensions":{"annotations":${this.#include(annotations)}}`
  }

  /** Returns the JSON of a value, and adds its attachments to the message. */
  #include(value: unknown): string {
    const { frames } = this.#encoder
    const known = frames.length
    const json = this.#encoded(value)
    if (frames.length > known) for (const each of frames.splice(known)) this.#own(each)
    this.#bytes += json.length
    return json
  }

  /** Nothing of what cannot travel stays. */
  #encoded(value: unknown): string {
    const { frames } = this.#encoder
    const known = frames.length
    try {
      return JSON.stringify(this.#encoder.encode(value))
    } catch (error) {
      frames.length = known
      throw error
    }
  }

  #own(bytes: Uint8Array): void {
    this.#encoder.frames.push(Buffer.from(bytes))
    this.#bytes += bytes.length
  }

  /** Their message, which can be sent again. */
  pack(): Frame[] {
    const header = `{"id":${this.#id},"seq":${this.seq},"bytes":${this.#bytes},"values":[${this.#json}]${this.#extensions}}`
    return packText('ITEM', header, this.#encoder.frames)
  }
}
