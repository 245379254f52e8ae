import { BadRequest, TooLarge } from '../common/errors.ts'
import { MOST_ATTACHMENTS, type Packet, parseHeader } from '../protocol/messages.ts'
import { checkSize, checkValues, LARGEST_FRAME } from './fragmentation.ts'

/** Reassembles the frames of the next message from their parts. */
export class FragmentReceiver {
  /** The total number of parts received. */
  received = 0
  readonly #largest: number
  readonly #mostValues: number
  #whole: Buffer[] = []
  #current: Buffer | null = null
  /** The number of bytes of the current frame that have arrived. */
  #filled = 0
  #problem: Error | null = null

  /** Both limits are in bytes; -1 means no limit. */
  constructor(largest: number, mostValues: number = -1) {
    this.#largest = largest
    this.#mostValues = mostValues
  }

  /** Adds a part. An error in it is reported when its message arrives. */
  add({ header, attachments: [part] }: Packet): void {
    this.received++
    if (header.first === true) this.clear()
    if (this.#problem || !part) return
    try {
      this.#add(part, header.at, header.size)
    } catch (error) {
      this.clear()
      this.#problem = error as Error
    }
  }

  #add(part: Buffer, at: unknown, size: unknown): void {
    if (this.#whole.length > MOST_ATTACHMENTS)
      throw new TooLarge(`More than ${MOST_ATTACHMENTS} attachments in one message`)
    if (at === 0 && !this.#current) this.#current = this.#room(size)
    const whole = this.#current
    if (!whole || at !== this.#filled || size !== whole.length || at + part.length > size)
      throw new BadRequest('The parts of an attachment do not fit together')
    // Copy each part as it arrives, so that the frame is in memory only once
    part.copy(whole, this.#filled)
    this.#filled += part.length
    if (this.#filled < whole.length) return
    this.#whole.push(whole)
    this.#current = null
    this.#filled = 0
  }

  /**
   * Allocates the buffer for a frame. Memory is committed only when it is written, so a peer cannot exhaust
   * it just by announcing a size.
   */
  #room(size: unknown): Buffer {
    if (typeof size !== 'number' || !Number.isSafeInteger(size) || size <= 0)
      throw new BadRequest('The size of an attachment is malformed')
    // The frame may be JSON, which is always allowed up to this size
    if (size > LARGEST_FRAME) checkSize({ length: size }, this.#largest)
    try {
      return Buffer.allocUnsafeSlow(size)
    } catch (cause) {
      throw new TooLarge(`There is no room for an attachment of ${size} bytes`, { cause })
    }
  }

  /** Returns a message with its reassembled frames. Throws if a part is missing, or a frame is too large. */
  complete(packet: Packet): Packet {
    const { command, header, attachments: rest } = packet
    if (command === 'PART') return packet
    for (const each of rest) checkSize(each, this.#largest)
    if (header.parts === undefined) return packet
    const [whole, problem] = [this.#whole, this.#problem]
    this.clear()
    if (problem) throw problem
    const { parts } = header
    const isPlace = (each: unknown): boolean =>
      Number.isInteger(each) && Number(each) >= -1 && Number(each) < rest.length
    if (!Array.isArray(parts) || parts.length !== whole.length || !parts.every(isPlace))
      throw new BadRequest('A part of the message is missing')
    const frames = [null, ...rest]
    for (const [index, each] of whole.entries()) frames[(parts[index] as number) + 1] = each
    const [json, ...attachments] = frames as [Buffer | null, ...Buffer[]]
    for (const each of attachments) checkSize(each, this.#largest)
    if (json) checkValues(json, this.#mostValues)
    return { command, header: json ? parseHeader(json) : header, attachments }
  }

  /** Discards the parts received so far. */
  clear(): void {
    this.#whole = []
    this.#current = null
    this.#filled = 0
    this.#problem = null
  }
}
