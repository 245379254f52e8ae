// Not the global ones: fake timers in a program's tests must not stop its connections
import { clearTimeout, setImmediate, setTimeout } from 'node:timers'
import type { Frame } from '../../protocol/messages.ts'
import { AT_ONCE, type FlushMarker } from '../server-socket.ts'
import { ZmtpDecoder } from '../zmtp/decoder.ts'
import { encodeInto, encodeParts } from '../zmtp/encoder.ts'
import { command, ProtocolError, type Role, restOfGreeting, type Version } from '../zmtp/handshake.ts'
import type { NativeSocket, Reactor } from './native.ts'

/** The number of bytes that are read from one connection before others have their turn. */
const MOST_AT_ONCE = 2 ** 20
const SLAB_SIZE = 65_536
const LEAST_SPACE = SLAB_SIZE / 4

/** All connections read into one slab. Frames are views of it, so it is replaced when it is full. */
let slab = Buffer.alloc(0)
let used = 0
/** Small messages are encoded here. */
const scratch = Buffer.allocUnsafeSlow(SLAB_SIZE)

/** The socket type and limit of a connection, and its listeners. None is called after `close`. */
export interface ConnectionOptions {
  role: Role
  /** The maximum size of a frame in bytes; -1 means no limit. */
  largest: number
  /** Milliseconds that the peer has for its handshake. The default is libzmq's, 30 000. */
  handshakeTimeout?: number
  /** The handshake is over. */
  ready(identity: string, version: Version): void
  received(messages: Buffer[][]): void
  /** It has ended, after all its messages were received. A number is errno. */
  ended(reason: ProtocolError | number): void
}

/** A ZMTP connection on a direct socket. The addon sends the greeting and the PINGs. */
export class Connection {
  readonly #native: Reactor['native']
  readonly #socket: NativeSocket
  readonly #options: ConnectionOptions
  readonly #decoder: ZmtpDecoder
  readonly #unwatch: () => void
  #handshake: NodeJS.Timeout | null
  #version: Version | null = null
  #end: ProtocolError | number | null = null
  #willFlush = false
  #willReceive = false
  #closed = false

  /** Takes the socket. */
  constructor(reactor: Reactor, socket: NativeSocket, options: ConnectionOptions) {
    this.#native = reactor.native
    this.#socket = socket
    this.#options = options
    this.#decoder = new ZmtpDecoder(options.role, options.largest)
    this.#unwatch = reactor.watch(socket, () => this.receive())
    this.#handshake = setTimeout(() => this.#timeOut(), options.handshakeTimeout ?? 30_000)
  }

  #timeOut(): void {
    // This thread may have been busy
    this.receive()
    if (this.#handshake) this.#fail(new ProtocolError('The handshake has timed out'))
  }

  /** Reads what has arrived, and calls the listeners. */
  receive(): void {
    if (this.#closed || this.#willReceive) return
    try {
      if (this.#readBatch()) this.#receiveSoon()
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      this.#end = error
    }
    if (this.#decoder.ping) this.#pong()
    if (this.#handshake) this.#continueHandshake(this.#handshake)
    const { messages } = this.#decoder
    this.#decoder.messages = []
    if (messages.length > 0 && !this.#closed) this.#options.received(messages)
    if (this.#end !== null) this.#fail(this.#end)
  }

  #receiveSoon(): void {
    this.#willReceive = true
    setImmediate(() => {
      this.#willReceive = false
      this.receive()
    })
  }

  /** Returns whether more may wait. */
  #readBatch(): boolean {
    const decoder = this.#decoder
    for (let total = 0; total < MOST_AT_ONCE && decoder.messages.length < AT_ONCE; ) {
      const { partial, filled } = decoder
      const isInPlace = partial !== null && partial.length - filled >= LEAST_SPACE
      const space = isInPlace ? partial.length - filled : spaceInSlab()
      const count = isInPlace ? this.#readInPlace(partial) : this.#readToSlab()
      if (count < 0) this.#end = -count
      if (count < space) return false
      total += count
    }
    return true
  }

  #readInPlace(frame: Buffer): number {
    const count = this.#native.read(this.#socket, frame, this.#decoder.filled)
    if (count > 0) this.#decoder.advance(count)
    return count
  }

  #readToSlab(): number {
    const count = this.#native.read(this.#socket, slab, used)
    if (count <= 0) return count
    used += count
    this.#decoder.push(slab, used - count, used)
    return count
  }

  #pong(): void {
    const { ping } = this.#decoder
    this.#decoder.ping = null
    if (ping && this.#native.pinged(this.#socket, ping.timeToLive))
      this.#write([command('PONG', ping.context)])
  }

  #continueHandshake(timer: NodeJS.Timeout): void {
    const { greeting, identity } = this.#decoder
    if (!greeting) return
    const rest = this.#version === null && restOfGreeting(greeting, this.#options.role)
    if (rest) this.#write([rest])
    this.#version = greeting.version
    if (identity === null) return
    clearTimeout(timer)
    this.#handshake = null
    this.#options.ready(identity, greeting.version)
  }

  /** Sends the frames from `first` on, and borrows them. False if the connection is closed, or not ready. */
  send(frames: readonly Frame[], first: number = 0): boolean {
    if (this.#closed || this.#handshake) return false
    const size = this.#version === 1 ? -1 : encodeInto(scratch, frames, first)
    if (size < 0) this.#write(encodeParts(frames.slice(first), this.#version ?? 3))
    else if (this.#native.write(this.#socket, scratch, size)) this.#flushSoon()
    return true
  }

  #write(parts: Uint8Array[]): void {
    if (this.#native.writeParts(this.#socket, parts)) this.#flushSoon()
  }

  #flushSoon(): void {
    if (this.#willFlush) return
    this.#willFlush = true
    process.nextTick(() => {
      this.#willFlush = false
      if (!this.#closed) this.#native.flush(this.#socket)
    })
  }

  /** A marker behind everything that was sent so far. The connection must be open. */
  mark(): FlushMarker {
    const end = this.#native.position(this.#socket, true)
    const isPassed = (): boolean => this.#closed || this.#native.position(this.#socket, false) >= end
    return {
      get isPassed() {
        return isPassed()
      },
    }
  }

  #fail(reason: ProtocolError | number): void {
    if (this.#closed) return
    this.close()
    this.#options.ended(reason)
  }

  /** Closes it. Queued messages are still sent for `linger` milliseconds, even if the process exits. */
  close(linger: number = 0): void {
    if (this.#closed) return
    this.#closed = true
    if (this.#handshake) clearTimeout(this.#handshake)
    this.#unwatch()
    this.#native.close(this.#socket, linger)
  }
}

function spaceInSlab(): number {
  if (slab.length - used < LEAST_SPACE) {
    slab = Buffer.allocUnsafeSlow(SLAB_SIZE)
    used = 0
  }
  return slab.length - used
}
