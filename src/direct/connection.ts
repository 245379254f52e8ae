import { AsyncResource } from 'node:async_hooks'
// The global timers are avoided, so that fake timers in a program's tests cannot stall its connections
import { clearTimeout, setImmediate, setTimeout } from '../common/timers.ts'
import { Spinner } from '../event-loop/spinner.ts'
import type { NativeSocket, Reactor } from './reactor.ts'
import { type DecoderLimits, ZmtpDecoder } from './zmtp/decoder.ts'
import { encodeInto, encodeParts, type Frame } from './zmtp/encoder.ts'
import { encodeCommand, ProtocolError, type Role, restOfGreeting, type Version } from './zmtp/handshake.ts'

/** The maximum number of messages read from one connection before yielding to the others. */
const MAX_BATCH_MESSAGES = 256
/** The maximum number of bytes read from one connection before yielding to the others. */
const MAX_BATCH_BYTES = 2 ** 20
const SLAB_SIZE = 65_536
const MIN_READ_BYTES = SLAB_SIZE / 4

/**
 * The buffer that all connections read into. Received frames are views of it, so a full slab is replaced
 * instead of overwritten.
 */
let slab = Buffer.alloc(0)
let slabOffset = 0
/** The buffer in which small messages are encoded. */
const scratch = Buffer.allocUnsafeSlow(SLAB_SIZE)

/** The limits of a connection. */
export interface ConnectionLimits extends DecoderLimits {
  /** The time in milliseconds that the peer has to complete its handshake. Default: 30,000, as in libzmq. */
  handshakeTimeout?: number
  /** How many microseconds the connection busy-waits for a message after sending one. Default: 0. */
  spin?: number
  /**
   * Returns whether a message belongs to the application's protocol. It is used for ZMTP 1.0 peers, because
   * any bytes parse as ZMTP 1.0, even an HTTP request. Until such a peer has sent a valid message, it is
   * disconnected after `handshakeTimeout` milliseconds of silence.
   */
  isValid?: (frames: readonly Buffer[]) => boolean
}

/** The properties of a peer, from its handshake. */
export interface Peer {
  /** The peer's identity in Latin-1, or '' if it has not set one. */
  identity: string
  /** The socket type, such as `'REQ'`, or undefined if the peer did not send it. */
  type: string | undefined
  version: Version
}

/** The listeners of a connection. None is called after `close`. */
export interface ConnectionEvents {
  /** Called when the handshake is complete. */
  ready(peer: Peer): void
  /**
   * Called with each batch of messages.
   *
   * @param waited - A lower bound, in milliseconds, on how long the messages waited while this thread was
   *   busy. If it is above 0, more input may be pending, and the batch may be empty.
   */
  received(messages: Buffer[][], waited: number): void
  /** Called when the connection has ended, after its last message. A numeric reason is an errno. */
  ended(reason: ProtocolError | number): void
}

const NO_EVENTS: ConnectionEvents = {
  ready: () => undefined,
  received: () => undefined,
  ended: () => undefined,
}

/** A ZMTP connection on a direct socket. The addon sends the greeting and the PINGs. */
export class Connection {
  readonly #native: Reactor['native']
  readonly #socket: NativeSocket
  readonly #role: Role
  readonly #isValid: ConnectionLimits['isValid']
  readonly #decoder: ZmtpDecoder
  readonly #unwatch: () => void
  readonly #spinner: Spinner | null
  #events = NO_EVENTS
  /** The handshake timer. It runs until the peer has proved that it speaks ZMTP. */
  #handshakeTimer: NodeJS.Timeout | null
  #version: Version | null = null
  #isReady = false
  #endReason: ProtocolError | number | null = null
  #bytesRead = 0
  #waitedMs = 0
  #isFlushScheduled = false
  #isReceiveScheduled = false
  /**
   * True while `receive` runs. Messages that the listeners send meanwhile are flushed when `receive` ends,
   * which is cheaper than scheduling a flush with `nextTick`.
   */
  #isReceiving = false
  #closed = false

  /** Takes ownership of the socket. Call {@link start} in the same event loop iteration. */
  constructor(reactor: Reactor, socket: NativeSocket, role: Role, limits: ConnectionLimits) {
    this.#native = reactor.native
    this.#socket = socket
    this.#role = role
    this.#isValid = limits.isValid
    this.#decoder = new ZmtpDecoder(role, limits)
    this.#unwatch = reactor.watch(socket, () => this.receive())
    this.#handshakeTimer = setTimeout(() => this.#onHandshakeTimeout(), limits.handshakeTimeout ?? 30_000)
    this.#spinner = limits.spin ? this.#createSpinner(limits.spin, reactor) : null
  }

  #createSpinner(limit: number, { yieldCore }: Reactor): Spinner {
    // Poll in the connection's own asynchronous context. Otherwise the listeners would run in the context of
    // the last `send` call, which started the busy-wait
    const scope = new AsyncResource('czmq:socket')
    const poll = (): boolean => {
      scope.runInAsyncScope(this.receive, this)
      return !this.#closed
    }
    return new Spinner(limit, { poll, yieldCore })
  }

  /** Sets the listeners. */
  start(events: ConnectionEvents): void {
    this.#events = events
  }

  /** The peer's address in the format of libzmq's `Peer-Address`, or ''. The connection must be open. */
  get peerAddress(): string {
    return this.#native.peer(this.#socket)
  }

  /** Whether reading has stopped at a limit, and continues in the next event loop iteration. */
  get hasMoreInput(): boolean {
    return this.#isReceiveScheduled
  }

  /** Changes the PING interval and the time to live that PINGs announce. Takes effect with the next PING. */
  setHeartbeat(interval: number, timeToLive: number): void {
    if (!this.#closed) this.#native.setHeartbeat(this.#socket, interval, timeToLive)
  }

  #onHandshakeTimeout(): void {
    const before = this.#bytesRead
    // Read first, because the handshake may have arrived while this thread was busy
    this.receive()
    if (this.#handshakeTimer && !(this.#isReady && this.#bytesRead > before))
      this.#fail(new ProtocolError('The handshake has timed out'))
  }

  /** Reads the available input, and calls the listeners. */
  receive(): void {
    if (this.#closed || this.#isReceiveScheduled) return
    const wasReceiving = this.#isReceiving
    this.#isReceiving = true
    try {
      const lastByte = this.#bytesRead + MAX_BATCH_BYTES
      let room = MAX_BATCH_MESSAGES
      // Input that was buffered while this thread was busy is split into batches by arrival time. Read
      // all these batches now. If each event loop iteration read only one batch, the backlog could grow
      do room -= this.#receiveBatch(room, lastByte)
      while (this.#waitedMs > 0 && !this.#closed && !this.#isReceiveScheduled)
    } finally {
      this.#isReceiving = wasReceiving
      this.#flush()
    }
  }

  /** Reads and delivers one batch, and returns the number of its messages. */
  #receiveBatch(maxMessages: number, lastByte: number): number {
    const before = this.#bytesRead
    try {
      if (this.#readBatch(maxMessages, lastByte)) this.#receiveSoon()
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      this.#endReason = error
    }

    if (this.#decoder.pings.length > 0) this.#sendPongs()
    if (!this.#isReady) this.#continueHandshake()

    const { messages } = this.#decoder
    this.#decoder.messages = []
    if (messages.length > 0) this.#spinner?.onMessage()
    if (this.#handshakeTimer && this.#isReady && this.#bytesRead > before)
      this.#updateHandshakeTimer(messages)
    if (this.#isReady && !this.#closed && (messages.length > 0 || this.#waitedMs > 0))
      this.#events.received(messages, this.#waitedMs)

    if (this.#endReason !== null) this.#fail(this.#endReason)
    return messages.length
  }

  #updateHandshakeTimer(messages: readonly Buffer[][]): void {
    if (this.#closed) return
    if (this.#version === 1 && this.#isValid && !messages.some(this.#isValid)) this.#handshakeTimer?.refresh()
    else this.#stopTimer()
  }

  #stopTimer(): void {
    if (this.#handshakeTimer) clearTimeout(this.#handshakeTimer)
    this.#handshakeTimer = null
  }

  #receiveSoon(): void {
    this.#isReceiveScheduled = true
    setImmediate(() => {
      this.#isReceiveScheduled = false
      this.receive()
    })
  }

  /**
   * Reads one batch. Returns true if reading stopped at `maxMessages` or `lastByte`, so that more input may
   * remain.
   */
  #readBatch(maxMessages: number, lastByte: number): boolean {
    const decoder = this.#decoder
    while (this.#bytesRead < lastByte && decoder.messages.length < maxMessages) {
      const { partial, filled } = decoder
      const isInPlace = partial !== null && partial.length - filled >= MIN_READ_BYTES
      const space = isInPlace ? partial.length - filled : ensureSlabSpace()
      const count = isInPlace ? this.#readInPlace(partial) : this.#readToSlab()
      if (count < 0) this.#endReason = -count
      this.#waitedMs = this.#native.waited(this.#socket)
      this.#bytesRead += Math.max(count, 0)
      if (count < space) return false
    }
    return true
  }

  #readInPlace(frame: Buffer): number {
    const count = this.#native.read(this.#socket, frame, this.#decoder.filled)
    if (count > 0) this.#decoder.advance(count)
    return count
  }

  #readToSlab(): number {
    const count = this.#native.read(this.#socket, slab, slabOffset)
    if (count <= 0) return count
    slabOffset += count
    this.#decoder.push(slab, slabOffset - count, slabOffset)
    return count
  }

  #sendPongs(): void {
    for (const { timeToLive, context } of this.#decoder.pings.splice(0))
      if (this.#native.pinged(this.#socket, timeToLive)) this.#write([encodeCommand('PONG', context)])
  }

  #continueHandshake(): void {
    const { greeting, identity, peerType } = this.#decoder
    if (!greeting) return
    const rest = this.#version === null && restOfGreeting(greeting, this.#role)
    if (rest) this.#write([rest])
    this.#version = greeting.version
    if (identity === null) return
    this.#isReady = true
    this.#events.ready({ identity, type: peerType, version: greeting.version })
  }

  /**
   * Sends the frames from index `first` on; the caller keeps ownership of them. Returns false if the
   * connection is closed or not ready.
   */
  send(frames: readonly Frame[], first: number = 0): boolean {
    if (this.#closed || !this.#isReady) return false
    const size = this.#version === 1 ? -1 : encodeInto(scratch, frames, first)
    if (size < 0) this.#write(encodeParts(frames.slice(first), this.#version ?? 3))
    else if (this.#native.write(this.#socket, scratch, size)) this.#flushSoon()
    this.#spinner?.begin()
    return true
  }

  #write(parts: Uint8Array[]): void {
    if (this.#native.writeParts(this.#socket, parts)) this.#flushSoon()
  }

  #flushSoon(): void {
    if (!this.#isFlushScheduled && !this.#isReceiving) process.nextTick(() => this.#flush())
    this.#isFlushScheduled = true
  }

  #flush(): void {
    if (this.#isFlushScheduled && !this.#closed) this.#native.flush(this.#socket)
    this.#isFlushScheduled = false
  }

  /**
   * Marks the end of the data sent so far. `isPassed` becomes true when the kernel has accepted all of that
   * data. The connection must be open.
   */
  mark(): { readonly isPassed: boolean } {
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
    this.#events.ended(reason)
  }

  /**
   * Closes the connection. Queued messages are still sent for `linger` milliseconds, even if the process
   * exits.
   */
  close(linger: number = 0): void {
    if (this.#closed) return
    this.#closed = true
    this.#stopTimer()
    this.#unwatch()
    this.#native.close(this.#socket, linger)
  }
}

function ensureSlabSpace(): number {
  if (slab.length - slabOffset < MIN_READ_BYTES) {
    slab = Buffer.allocUnsafeSlow(SLAB_SIZE)
    slabOffset = 0
  }
  return slab.length - slabOffset
}
