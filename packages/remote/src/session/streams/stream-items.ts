import type { TooLarge } from '../../common/errors.ts'
import { type Frame, packText } from '../../protocol/messages.ts'
import { serialiseValue } from '../serialised-values.ts'
import type { ItemEncoder } from './stream-port.ts'

/** A message is full when it has this number of items. */
const MAX_BATCH_ITEMS = 64
/** A message is full when it reaches this number of bytes. Its last item may exceed the limit. */
const MAX_BATCH_BYTES = 128 * 1024
/** A message is full when it reaches this number of attachments. Its last item may exceed the limit. */
const MAX_BATCH_FRAMES = 100

/**
 * The items of a stream that are sent in one message. Each item is encoded and copied when it is added,
 * because a generator may change an object or buffer and yield it again.
 */
export class ItemMessage {
  /** The sequence number of the first item. */
  readonly seq: number
  readonly #id: number
  readonly #encoder: ItemEncoder
  #json = ''
  #extensions = ''
  #count = 0
  #bytes = 0

  /** Creates an empty ITEM message for the stream `id`. */
  constructor(id: number, seq: number, encoder: ItemEncoder) {
    this.#id = id
    this.seq = seq
    this.#encoder = encoder
  }

  /** The sequence number of the first item after this message. */
  get next(): number {
    return this.seq + this.#count
  }

  get bytes(): number {
    return this.#bytes
  }

  get isFull(): boolean {
    const { length } = this.#encoder.frames
    return this.#count >= MAX_BATCH_ITEMS || this.#bytes >= MAX_BATCH_BYTES || length >= MAX_BATCH_FRAMES
  }

  /**
   * Adds an item. If it throws, the items that were added before can still be sent.
   *
   * @throws TypeError for a value that cannot be sent; {@link TooLarge}.
   */
  add(value: unknown): void {
    const json = this.#encodeAndAttach(value)
    this.#json += this.#count === 0 ? json : `,${json}`
    this.#count++
  }

  /** Sets the annotations of the first item. It throws as {@link add} does. */
  annotate(annotations: object): void {
    this.#extensions = `,"extensions":{"annotations":${this.#encodeAndAttach(annotations)}}`
  }

  /** Returns the JSON of a value, and adds its attachments to the message. */
  #encodeAndAttach(value: unknown): string {
    const { frames } = this.#encoder
    const frameCount = frames.length
    const json = serialiseValue(this.#encoder, value)
    if (frames.length > frameCount) for (const each of frames.slice(frameCount)) this.#bytes += each.length
    this.#bytes += json.length
    return json
  }

  /** Withdraws the references in the items, because they will not be sent. */
  revoke(): void {
    this.#encoder.revoke?.()
  }

  /** Returns the message for these items, which can be sent more than once. */
  pack(): Frame[] {
    const header = `{"id":${this.#id},"seq":${this.seq},"bytes":${this.#bytes},"values":[${this.#json}]${this.#extensions}}`
    return packText('ITEM', header, this.#encoder.frames)
  }
}
