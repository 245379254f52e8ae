// Pyro5's framing: a header of 40 bytes, annotations, and data. The layout is in docs/internals/pyro.md.
import { constants } from 'node:buffer'
import { inflateSync } from 'node:zlib'
import { BadRequest, TooLarge } from '../common/errors.ts'
import { isBytes } from '../common/realms.ts'

export const MESSAGE_TYPE = { CONNECT: 1, ACCEPTED: 2, REFUSED: 3, CALL: 4, RESULT: 5, PING: 6 } as const
export const FLAG = { EXCEPTION: 1, ZLIB: 2, ONEWAY: 4, BATCH: 8, STREAM: 16, BLOB: 32, UUID: 64 } as const

/** The ids of the objects that Pyro itself defines. */
export const DAEMON = 'Pyro.Daemon'
export const NAMESERVER = 'Pyro.NameServer'

const HEADER_BYTES = 40
const PROTOCOL_TAG = 0x5059524f
const VERSION = 502
const MAGIC = 0x4dc5
const MAX_ANNOTATIONS = 1000
const EMPTY_BUFFER = Buffer.alloc(0)
const ZEROS = new Uint8Array(HEADER_BYTES)
const UUID_PATTERN = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i

export interface Header {
  readonly type: number
  readonly serializer: number
  readonly flags: number
  readonly sequence: number
  readonly correlationId?: string | undefined
  readonly annotations?: Readonly<Record<string, unknown>> | undefined
}

/** A message that was received. */
export interface Message extends Header {
  readonly annotations?: Readonly<Record<string, Buffer>> | undefined
  /**
   * The payload. If the reader refused the message because of its size, this is the error instead, and the
   * payload is discarded.
   */
  readonly data: Buffer | Error
}

/** The error for a peer that speaks Pyro4. */
export class Pyro4PeerError extends BadRequest {}

/** Builds a message. Omits annotations that Pyro cannot carry, and a correlation id that is not a UUID. */
export function pack(header: Header, data: string | Uint8Array): Buffer {
  const annotations = header.annotations ? packAnnotations(header.annotations) : EMPTY_BUFFER
  const { correlationId = '' } = header
  const hasId = correlationId !== '' && UUID_PATTERN.test(correlationId)
  const length = Buffer.byteLength(data)
  const start = HEADER_BYTES + annotations.length
  const bytes = Buffer.allocUnsafe(start + length)

  bytes.set(ZEROS)
  bytes.writeUInt32BE(PROTOCOL_TAG, 0)
  bytes.writeUInt16BE(VERSION, 4)
  bytes[6] = header.type
  bytes[7] = header.serializer
  bytes.writeUInt16BE(header.flags | (hasId ? FLAG.UUID : 0), 8)
  bytes.writeUInt16BE(header.sequence, 10)
  bytes.writeUInt32BE(length, 12)
  bytes.writeUInt32BE(annotations.length, 16)
  if (hasId) bytes.write(correlationId.replaceAll('-', ''), 20, 'hex')
  bytes.writeUInt16BE(MAGIC, 38)

  if (annotations.length > 0) bytes.set(annotations, HEADER_BYTES)
  if (typeof data === 'string') bytes.write(data, start)
  else bytes.set(data, start)
  return bytes
}

function packAnnotations(annotations: Readonly<Record<string, unknown>>): Buffer {
  const parts = Object.entries(annotations).flatMap(([name, rawValue]) => {
    const value = typeof rawValue === 'string' ? Buffer.from(rawValue) : rawValue
    if (!/^[ -~]{4}$/.test(name) || !isBytes(value)) return []
    const head = Buffer.alloc(8, name)
    head.writeUInt32BE(value.length, 4)
    return [head, value]
  })
  return Buffer.concat(parts)
}

/** Builds a refusal in Pyro4's format: the tag, then ten 16-bit numbers, the last of which is a checksum. */
export function packPyro4Refusal(): Buffer {
  const data = Buffer.from('"This is a Pyro5 daemon. Pyro4 is not supported"')
  const fields = [48, MESSAGE_TYPE.REFUSED, 0, 0, 0, data.length, 1, 0, 0]
  const header = Buffer.alloc(24, 'PYRO')
  for (const [index, each] of [...fields, fields.reduce((sum, one) => sum + one, 0x34e9)].entries())
    header.writeUInt16BE(each, 4 + 2 * index)
  return Buffer.concat([header, data])
}

/** Returns the decompressed payload of a message. Throws {@link TooLarge} if it exceeds `limit` bytes. */
export function readPayload({ data, flags }: Message, limit: number): Buffer {
  if (data instanceof Error) throw data
  if ((flags & FLAG.ZLIB) === 0) return data
  try {
    return inflateSync(data, { maxOutputLength: Math.min(Math.ceil(limit), constants.MAX_LENGTH) })
  } catch (cause) {
    if (cause instanceof RangeError) throw createTooLargeError('is too large after decompression', limit)
    throw new BadRequest('The Pyro message cannot be decompressed', { cause })
  }
}

/** Returns an error if the size of a message's annotations and payload exceeds `limit` bytes. */
export function checkSize(size: number, limit: number): TooLarge | undefined {
  return size > limit ? createTooLargeError(`has ${size} bytes`, limit) : undefined
}

function createTooLargeError(what: string, limit: number): TooLarge {
  return new TooLarge(`The Pyro message ${what}: the limit is ${limit} bytes (maxMessageSize)`)
}

/**
 * Splits a byte stream into messages. It allocates memory for the bytes received, not for the size that a
 * header claims.
 */
export class MessageReader {
  readonly #checkSize: (size: number) => Error | undefined
  #buffer: Buffer = EMPTY_BUFFER
  #start = 0
  #end = 0
  #bytesToDiscard = 0

  /**
   * Each `next()` calls `checkSize` with the size in the pending message's header. If it returns an error,
   * the message is refused.
   */
  constructor(checkSize: (size: number) => Error | undefined) {
    this.#checkSize = checkSize
  }

  /** The number of buffered bytes. */
  get bufferedBytes(): number {
    return this.#end - this.#start
  }

  /** Appends a chunk, and takes ownership of it. */
  push(data: Buffer): void {
    const chunk = this.#bytesToDiscard === 0 ? data : data.subarray(this.#bytesToDiscard)
    this.#bytesToDiscard -= data.length - chunk.length
    const { bufferedBytes } = this
    if (bufferedBytes > 0 && this.#end + chunk.length <= this.#buffer.length) {
      this.#end += chunk.copy(this.#buffer, this.#end)
      return
    }
    const parts = bufferedBytes === 0 ? null : [this.#buffer.subarray(this.#start, this.#end), chunk]
    this.#buffer = parts ? Buffer.concat(parts, 2 * bufferedBytes + chunk.length) : chunk
    this.#start = 0
    this.#end = bufferedBytes + chunk.length
  }

  /**
   * Returns the next message, or null if it is incomplete. Throws {@link BadRequest} for input that is not
   * Pyro5.
   */
  next(): Message | null {
    const bytes = this.#buffer
    const at = this.#start
    const bufferedBytes = this.#end - at
    if (bufferedBytes < 6) return null

    const version = bytes.readUInt32BE(at) === PROTOCOL_TAG ? bytes.readUInt16BE(at + 4) : 0
    if (version >= 44 && version <= 48)
      throw new Pyro4PeerError('The peer speaks Pyro4. Only Pyro5 is supported')
    if (version !== VERSION || (bufferedBytes >= HEADER_BYTES && bytes.readUInt16BE(at + 38) !== MAGIC))
      throw new BadRequest(`The peer does not speak Pyro5 (protocol ${VERSION})`)
    if (bufferedBytes < HEADER_BYTES) return null

    const size = bytes.readUInt32BE(at + 12) + bytes.readUInt32BE(at + 16)
    const refusal = this.#checkSize(size)
    if (!refusal && bufferedBytes < HEADER_BYTES + size) return null

    this.#bytesToDiscard = Math.max(0, HEADER_BYTES + size - bufferedBytes)
    this.#start = Math.min(this.#end, at + HEADER_BYTES + size)
    if (this.#start === this.#end) this.#buffer = EMPTY_BUFFER
    return parseMessage(bytes, at, refusal)
  }
}

function parseMessage(bytes: Buffer, at: number, refusal: Error | undefined): Message {
  const flags = bytes.readUInt16BE(at + 8)
  const start = at + HEADER_BYTES + bytes.readUInt32BE(at + 16)
  const end = start + bytes.readUInt32BE(at + 12)
  const type = bytes.readUInt8(at + 6)
  // Decode the correlation id only for calls. Daemons also send one with every reply, but nothing here uses
  // it
  const id =
    type === MESSAGE_TYPE.CALL && flags & FLAG.UUID ? bytes.toString('hex', at + 20, at + 36) : undefined
  return {
    type,
    serializer: bytes.readUInt8(at + 7),
    flags,
    sequence: bytes.readUInt16BE(at + 10),
    correlationId: id?.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
    annotations:
      !refusal && start > at + HEADER_BYTES
        ? parseAnnotations(bytes.subarray(at + HEADER_BYTES, start))
        : undefined,
    data: refusal ?? bytes.subarray(start, end),
  }
}

function parseAnnotations(bytes: Buffer): Record<string, Buffer> {
  const annotations: Record<string, Buffer> = {}
  for (let at = 0, count = 0; at < bytes.length; count++) {
    const end = at + 8 + (at + 8 <= bytes.length ? bytes.readUInt32BE(at + 4) : 0)
    if (end > bytes.length || count === MAX_ANNOTATIONS)
      throw new BadRequest(
        `The annotations of the Pyro message are cut off, or there are more than ${MAX_ANNOTATIONS}`,
      )
    annotations[bytes.toString('latin1', at, at + 4)] = Buffer.from(bytes.subarray(at + 8, end))
    at = end
  }
  return annotations
}
