import { constants } from 'node:buffer'
import {
  checkIdentity,
  FLAG_COMMAND,
  FLAG_LONG,
  FLAG_MORE,
  type Greeting,
  type Ping,
  ProtocolError,
  parseCommand,
  parseGreeting,
  parsePing,
  parseReady,
  type Role,
} from './handshake.ts'

const EMPTY_BUFFER: Buffer = Buffer.alloc(0)
const EMPTY_ARRAY_BUFFER = EMPTY_BUFFER.buffer
/** The maximum size of a command, and of any frame before the handshake is complete. */
const MAX_COMMAND_BYTES = 65_536
/**
 * Frames of at least this size get their own buffer instead of a view of the input, because the program
 * receives that buffer without a copy.
 */
const MIN_UNSHARED_FRAME_BYTES = 16_384
/**
 * The factor by which the buffer of a frame larger than `usualFrame` grows as its bytes arrive. The announced
 * size is not allocated at once, because V8 counts even untouched memory. A peer could then trigger a full
 * garbage collection just by sending a header.
 */
const GROWTH_FACTOR = 8

/** The limits on a peer's messages. */
export interface DecoderLimits {
  /** The maximum size of a frame in bytes; -1 means no limit. */
  largestFrame: number
  /** Up to this size, the memory for a frame is allocated at once. */
  usualFrame: number
  /** The maximum number of frames in a message. Further frames are discarded. */
  mostFrames: number
}

type BufferClass = new (memory: ArrayBufferLike, offset: number, size: number) => Buffer
/** Node's internal Buffer class, which creates a view without the checks of `subarray`. */
const FastBuffer = Reflect.get(Buffer, Symbol.species) as BufferClass

/**
 * An incremental ZMTP parser that accepts chunks of any size. The caller reads the results from its fields.
 */
export class ZmtpDecoder {
  greeting: Greeting | null = null
  /** The peer's identity in Latin-1, or '' if it has not set one. Null until the handshake is complete. */
  identity: string | null = null
  /** Complete messages, for the caller to take. */
  messages: Buffer[][] = []
  /** The socket type that the peer sent. */
  peerType: string | undefined
  /**
   * Received PINGs, for the caller to take. If more input follows a PING, its time to live is set to 0,
   * because the peer has already shown that it is alive.
   */
  readonly pings: Ping[] = []
  /**
   * A partly received frame. The caller may write to it from offset {@link filled}, and must then call
   * {@link advance}.
   */
  partial: Buffer | null = null
  filled = 0
  readonly #role: Role
  readonly #limits: DecoderLimits
  readonly #maxFrameBytes: number
  /** An incomplete greeting or header. */
  #leftover = EMPTY_BUFFER
  #frames: Buffer[] = []
  /** The ArrayBuffer behind the chunk that is being parsed, and the chunk's offset in it. */
  #memory = EMPTY_ARRAY_BUFFER
  #offset = 0
  #flags = 0
  #size = 0

  constructor(role: Role, limits: DecoderLimits) {
    this.#role = role
    this.#limits = limits
    this.#maxFrameBytes = limits.largestFrame < 0 ? constants.MAX_LENGTH : limits.largestFrame
  }

  /**
   * Parses the next chunk. The caller must not overwrite it, because small frames are views of it.
   *
   * @throws {@link ProtocolError}; the messages parsed before the error are valid.
   */
  push(bytes: Buffer, start: number, end: number): void {
    if (this.#leftover.length > 0) {
      const joined = Buffer.concat([this.#leftover, bytes.subarray(start, end)])
      this.#leftover = EMPTY_BUFFER
      this.push(joined, 0, joined.length)
      return
    }
    this.#memory = bytes.buffer
    this.#offset = bytes.byteOffset
    this.#parse(bytes, start, end)
    this.#memory = EMPTY_ARRAY_BUFFER
  }

  #parse(bytes: Buffer, start: number, end: number): void {
    for (let at = start; at < end;) {
      if (this.pings.length > 0) (this.pings.at(-1) as Ping).timeToLive = 0
      const next = this.#parseNext(bytes, at, end)
      if (next < 0) {
        this.#leftover = Buffer.from(bytes.subarray(at, end))
        return
      }
      at = next
    }
  }

  /** Records that bytes were written to {@link partial}. This may replace that buffer. */
  advance(count: number): void {
    this.filled += count
    const frame = this.partial
    if (!frame || this.filled < frame.length) return
    if (frame.length < this.#size) {
      this.partial = allocate(Math.min(this.#size, frame.length * GROWTH_FACTOR))
      this.partial.set(frame)
      return
    }
    this.partial = null
    this.filled = 0
    this.#handleFrame(frame)
  }

  /**
   * Parses the next greeting, frame or part of a frame. Like the header parsers below, it returns the offset
   * at which to continue, or -1 if more bytes are needed.
   */
  #parseNext(bytes: Buffer, at: number, end: number): number {
    if (this.partial) {
      const count = bytes.copy(this.partial, this.filled, at, end)
      this.advance(count)
      return at + count
    }
    if (!this.greeting) {
      this.greeting = parseGreeting(bytes.subarray(at, end))
      return this.greeting ? at + this.greeting.size : -1
    }
    const body =
      this.greeting.version === 1 ? this.#parseV1Header(bytes, at, end) : this.#parseHeader(bytes, at, end)
    return body < 0 ? -1 : this.#parseBody(body, end)
  }

  #parseHeader(bytes: Buffer, at: number, end: number): number {
    this.#flags = bytes[at] ?? 0
    const body = at + (this.#flags & FLAG_LONG ? 9 : 2)
    if (body > end) return -1
    this.#size = this.#flags & FLAG_LONG ? readLong(bytes, at + 1) : (bytes[at + 1] ?? 0)
    return body
  }

  #parseV1Header(bytes: Buffer, at: number, end: number): number {
    const first = bytes[at] ?? 0
    const body = at + (first === 0xff ? 10 : 2)
    if (body > end) return -1
    this.#size = (first === 0xff ? readLong(bytes, at + 1) : first) - 1
    this.#flags = (bytes[body - 1] ?? 0) & FLAG_MORE
    return body
  }

  #parseBody(at: number, end: number): number {
    const size = this.#size
    const largest =
      this.identity === null || this.#flags & FLAG_COMMAND ? MAX_COMMAND_BYTES : this.#maxFrameBytes
    if (size < 0 || size > largest)
      throw new ProtocolError(`The frame size ${size} is invalid or exceeds the limit`)
    if (size >= MIN_UNSHARED_FRAME_BYTES || at + size > end) {
      this.partial = allocate(Math.min(size, this.#limits.usualFrame))
      return at
    }
    this.#handleFrame(size === 0 ? EMPTY_BUFFER : new FastBuffer(this.#memory, this.#offset + at, size))
    return at + size
  }

  #handleFrame(frame: Buffer): void {
    if (this.identity === null) this.identity = this.#parseIdentity(frame)
    else if (this.#flags & FLAG_COMMAND) this.#handleCommand(frame)
    else {
      if (this.#frames.length < this.#limits.mostFrames) this.#frames.push(frame)
      if (this.#flags & FLAG_MORE) return
      this.messages.push(this.#frames)
      this.#frames = []
    }
  }

  #parseIdentity(frame: Buffer): string {
    if (this.greeting?.version !== 3) return checkIdentity(frame.toString('latin1'))
    const { identity, type } = parseReady(frame, this.#role)
    this.peerType = type
    return identity
  }

  /**
   * Handles a command, ignoring unknown ones. libzmq may send commands even between the frames of a message.
   */
  #handleCommand(frame: Buffer): void {
    const { name, data } = parseCommand(frame)
    if (name === 'PING') this.pings.push(parsePing(data))
  }
}

function readLong(bytes: Buffer, at: number): number {
  return bytes.readUInt32BE(at) * 2 ** 32 + bytes.readUInt32BE(at + 4)
}

function allocate(size: number): Buffer {
  try {
    return size < MIN_UNSHARED_FRAME_BYTES ? Buffer.allocUnsafe(size) : Buffer.allocUnsafeSlow(size)
  } catch {
    throw new ProtocolError(`Cannot allocate memory for a frame of ${size} bytes`)
  }
}
