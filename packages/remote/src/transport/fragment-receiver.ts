import { BadRequest, TooLarge } from '../common/errors.ts'
import { MOST_ATTACHMENTS, type Packet, parseHeader } from '../protocol/messages.ts'
import { checkSize, checkValues, LARGEST_FRAME } from './fragmentation.ts'

/** Frames that come in parts: those of the next message. */
export class FragmentReceiver {
  /** How many parts have arrived in all. */
  received = 0
  readonly #largest: number
  readonly #mostValues: number
  #whole: Buffer[] = []
  #current: Buffer | null = null
  /** So many bytes of it have come. */
  #filled = 0
  #problem: Error | null = null

  /** @param largest - So many bytes an attachment may have, and the JSON of values; -1 is no limit. */
  constructor(largest: number, mostValues: number = -1) {
    this.#largest = largest
    this.#mostValues = mostValues
  }

  /** A part has come. What is wrong with it is told when its message comes. */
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
    // Copied as they come, so that it is in memory once
    part.copy(whole, this.#filled)
    this.#filled += part.length
    if (this.#filled < whole.length) return
    this.#whole.push(whole)
    this.#current = null
    this.#filled = 0
  }

  /** Memory is taken as it is written to, so nobody can have much of it by saying a number. */
  #room(size: unknown): Buffer {
    if (typeof size !== 'number' || !Number.isSafeInteger(size) || size <= 0)
      throw new BadRequest('The size of an attachment is malformed')
    // It may be JSON, of which some is always allowed
    if (size > LARGEST_FRAME) checkSize({ length: size }, this.#largest)
    try {
      return Buffer.allocUnsafeSlow(size)
    } catch (cause) {
      throw new TooLarge(`There is no room for an attachment of ${size} bytes`, { cause })
    }
  }

  /** The message, with what has come before it. Throws when that is not all there, or too large. */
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

  /** Forgets what has come. */
  clear(): void {
    this.#whole = []
    this.#current = null
    this.#filled = 0
    this.#problem = null
  }
}
