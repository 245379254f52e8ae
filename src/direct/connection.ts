import { AsyncResource } from 'node:async_hooks'
// Not the global ones: fake timers in a program's tests must not stop its connections
import { clearTimeout, setImmediate, setTimeout } from '../common/timers.ts'
import { Spinner } from '../event-loop/spinner.ts'
import type { NativeSocket, Reactor } from './reactor.ts'
import { type DecoderLimits, ZmtpDecoder } from './zmtp/decoder.ts'
import { encodeInto, encodeParts, type Frame } from './zmtp/encoder.ts'
import { command, ProtocolError, type Role, restOfGreeting, type Version } from './zmtp/handshake.ts'

/** The number of messages that are read from one connection before others have their turn. */
const AT_ONCE = 256
/** The number of bytes that are read from one connection before others have their turn. */
const MOST_AT_ONCE = 2 ** 20
const SLAB_SIZE = 65_536
const LEAST_SPACE = SLAB_SIZE / 4

/** All connections read into one slab. Frames are views of it, so it is replaced when it is full. */
let slab = Buffer.alloc(0)
let used = 0
/** Small messages are encoded here. */
const scratch = Buffer.allocUnsafeSlow(SLAB_SIZE)

/** The limits of a connection. */
export interface ConnectionLimits extends DecoderLimits {
  /** Milliseconds that the peer has for its handshake. The default is libzmq's, 30 000. */
  handshakeTimeout?: number
  /** Microseconds for which the connection busy-waits for a message after it has sent one. The default is 0. */
  spin?: number
  /**
   * Whether a message is one of the protocol. Any bytes pass as ZMTP 1.0, also an HTTP request. So until such a peer has sent a valid message, it is
   * disconnected when it is silent for `handshakeTimeout`.
   */
  isValid?: (frames: readonly Buffer[]) => boolean
}

/** What a peer's handshake has shown. */
export interface Peer {
  /** In Latin-1; '' if it has chosen none. */
  identity: string
  /** The socket type, such as `'REQ'`; undefined if it has named none. */
  type: string | undefined
  version: Version
}

/** The listeners of a connection. None is called after `close`. */
export interface ConnectionEvents {
  /** The handshake is over. */
  ready(peer: Peer): void
  /**
   * @param waited - The least number of milliseconds that the messages have waited while this thread was busy. If it is above 0, more input may
   *   wait, and the list may be empty.
   */
  received(messages: Buffer[][], waited: number): void
  /** It has ended, after all its messages were received. A number is errno. */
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
  /** Runs until the peer has shown that it speaks ZMTP. */
  #handshake: NodeJS.Timeout | null
  #version: Version | null = null
  #isReady = false
  #end: ProtocolError | number | null = null
  #bytes = 0
  #waited = 0
  #willFlush = false
  #willReceive = false
  /** Messages that the listeners send are flushed when they have returned, which costs less than a tick. */
  #isReceiving = false
  #closed = false

  /** Takes the socket. Call {@link start} in the same event loop iteration. */
  constructor(reactor: Reactor, socket: NativeSocket, role: Role, limits: ConnectionLimits) {
    this.#native = reactor.native
    this.#socket = socket
    this.#role = role
    this.#isValid = limits.isValid
    this.#decoder = new ZmtpDecoder(role, limits)
    this.#unwatch = reactor.watch(socket, () => this.receive())
    this.#handshake = setTimeout(() => this.#timeOut(), limits.handshakeTimeout ?? 30_000)
    this.#spinner = limits.spin ? this.#newSpinner(limits.spin, reactor) : null
  }

  #newSpinner(limit: number, { yieldCore }: Reactor): Spinner {
    // Otherwise messages would be handled in the asynchronous context of the last sender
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

  /** As libzmq's `Peer-Address`, or ''. The connection must be open. */
  get peerAddress(): string {
    return this.#native.peer(this.#socket)
  }

  /** Changes the interval of PINGs, and the time to live that they announce, from the next PING on. */
  setHeartbeat(interval: number, timeToLive: number): void {
    if (!this.#closed) this.#native.setHeartbeat(this.#socket, interval, timeToLive)
  }

  #timeOut(): void {
    const before = this.#bytes
    // This thread may have been busy
    this.receive()
    if (this.#handshake && !(this.#isReady && this.#bytes > before))
      this.#fail(new ProtocolError('The handshake has timed out'))
  }

  /** Reads what has arrived, and calls the listeners. */
  receive(): void {
    if (this.#closed || this.#willReceive) return
    const wasReceiving = this.#isReceiving
    this.#isReceiving = true
    try {
      this.#receive()
    } finally {
      this.#isReceiving = wasReceiving
      this.#flush()
    }
  }

  #receive(): void {
    const before = this.#bytes
    try {
      if (this.#readBatch()) this.#receiveSoon()
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      this.#end = error
    }
    if (this.#decoder.pings.length > 0) this.#pong()
    if (!this.#isReady) this.#continueHandshake()
    const { messages } = this.#decoder
    this.#decoder.messages = []
    if (messages.length > 0) this.#spinner?.onMessage()
    if (this.#handshake && this.#isReady && this.#bytes > before) this.#checkPeer(messages)
    if (this.#isReady && !this.#closed && (messages.length > 0 || this.#waited > 0))
      this.#events.received(messages, this.#waited)
    if (this.#end !== null) this.#fail(this.#end)
  }

  #checkPeer(messages: readonly Buffer[][]): void {
    if (this.#closed) return
    if (this.#version === 1 && this.#isValid && !messages.some(this.#isValid)) this.#handshake?.refresh()
    else this.#stopTimer()
  }

  #stopTimer(): void {
    if (this.#handshake) clearTimeout(this.#handshake)
    this.#handshake = null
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
      this.#waited = this.#native.waited(this.#socket)
      this.#bytes += Math.max(count, 0)
      if (count < space) return this.#waited > 0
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
    for (const { timeToLive, context } of this.#decoder.pings.splice(0))
      if (this.#native.pinged(this.#socket, timeToLive)) this.#write([command('PONG', context)])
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

  /** Sends the frames from `first` on, and borrows them. False if the connection is closed, or not ready. */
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
    if (!this.#willFlush && !this.#isReceiving) process.nextTick(() => this.#flush())
    this.#willFlush = true
  }

  #flush(): void {
    if (this.#willFlush && !this.#closed) this.#native.flush(this.#socket)
    this.#willFlush = false
  }

  /** A marker behind everything that was sent so far; it is passed when the system has taken that. The connection must be open. */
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

  /** Closes it. Queued messages are still sent for `linger` milliseconds, even if the process exits. */
  close(linger: number = 0): void {
    if (this.#closed) return
    this.#closed = true
    this.#stopTimer()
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
