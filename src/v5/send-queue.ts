import { AsyncResource } from 'node:async_hooks'
import type { EventEmitter } from 'node:events'
import { types } from 'node:util'
import { invalidType } from '../common/errors.ts'
import { queueMicrotask } from '../common/timers.ts'
import type { Socket } from '../sockets/base/socket.ts'
import { Queue } from '../sockets/io/queue.ts'
import { closedError } from '../sockets/io/waiting.ts'
import type { Writable } from '../sockets/mixins/writable.ts'
import { type Callback, hasCode, withBareText } from './errors.ts'

type Frame = Uint8Array | string

interface Entry {
  readonly message: Frame | Frame[]
  readonly callback: Callback | undefined
}

/** Sends at once if libzmq takes the message, and otherwise queues it, without a limit. */
export class SendQueue {
  readonly #socket: Socket & Writable
  readonly #emitter: EventEmitter
  readonly #entries = new Queue<Entry>()
  /** The frames that were sent with `ZMQ_SNDMORE`, and their callbacks. */
  #frames: Frame[] = []
  #callbacks: Callback[] = []
  /** The first entry waits for room in libzmq's queue. */
  #isSending = false
  /** A `req` or `rep` socket must receive first. */
  #mustReceive = false
  #isPaused = false
  #hasWarned = false

  constructor(socket: Socket & Writable, emitter: EventEmitter) {
    this.#socket = socket
    this.#emitter = emitter
  }

  /** Keeps frames until {@link send} completes their message. */
  append(message: unknown, callback: Callback | undefined): void {
    for (const frame of [framesOf(message)].flat()) this.#frames.push(copyOf(frame))
    if (callback) this.#callbacks.push(callback)
  }

  send(message: unknown, callback: Callback | undefined): void {
    if (this.#frames.length > 0) {
      this.#sendAppended(message, callback)
      return
    }
    const frames = framesOf(message)
    if (this.#socket.closed) this.#discard(callback)
    else if (this.#entries.size > 0 || this.#isBlocked || !this.#trySend(frames, callback))
      this.#enqueue(frames, callback)
  }

  #sendAppended(message: unknown, callback: Callback | undefined): void {
    this.append(message, callback)
    const [frames, callbacks] = [this.#frames, this.#callbacks]
    this.#frames = []
    this.#callbacks = []
    const callAll: Callback = (error) => {
      for (const each of callbacks) each.call(this.#emitter, error)
    }
    this.send(frames, callbacks.length > 0 ? callAll : undefined)
  }

  set isPaused(value: boolean) {
    this.#isPaused = value
    this.#flush()
  }

  /** The socket has received a message, so a `req` or `rep` may send again. */
  received(): void {
    if (!this.#mustReceive) return
    this.#mustReceive = false
    this.#flush()
  }

  /** Closes the socket. libzmq gets the messages for which it has room; the others are reported as lost. */
  close(): void {
    this.#hasWarned = this.#socket.linger === 0
    this.isPaused = false
    this.#socket.close()
    if (!this.#isSending) this.#discardAll()
  }

  get #isBlocked(): boolean {
    return this.#isPaused || this.#mustReceive
  }

  /** Returns whether the message is finished with: sent, or failed. */
  #trySend(message: Frame | Frame[], callback: Callback | undefined): boolean {
    try {
      if (!this.#socket.trySend(message)) return false
      if (callback) this.#finish(callback)
    } catch (error) {
      this.#mustReceive = hasCode(error, 'EFSM')
      if (this.#mustReceive) return false
      this.#finish(callback, withBareText(error))
    }
    return true
  }

  #enqueue(frames: Frame | Frame[], callback: Callback | undefined): void {
    const message = Array.isArray(frames) ? frames.map(copyOf) : copyOf(frames)
    this.#entries.push({ message, callback: callback && AsyncResource.bind(callback) })
    if (this.#entries.size === 1) this.#flush()
  }

  #flush(): void {
    if (this.#isSending || this.#socket.closed) return
    for (let next = this.#entries.peek(); next && !this.#isBlocked; next = this.#entries.peek()) {
      if (this.#trySend(next.message, next.callback)) this.#entries.shift()
      else if (!this.#mustReceive) {
        void this.#sendWhenWritable(next)
        return
      }
    }
  }

  async #sendWhenWritable({ message, callback }: Entry): Promise<void> {
    this.#isSending = true
    try {
      await this.#socket.send(message)
      this.#entries.shift()
      if (callback) this.#finish(callback)
    } catch (error) {
      if (!this.#socket.closed) {
        this.#entries.shift()
        this.#finish(callback, withBareText(error))
      }
    }
    this.#isSending = false
    if (this.#socket.closed) this.#discardAll()
    else this.#flush()
  }

  #discardAll(): void {
    for (const { callback } of this.#entries.drain()) this.#discard(callback)
  }

  /** Not an `error` event: programs for version 5 send to closed sockets, and have no listener for that. */
  #discard(callback: Callback | undefined): void {
    if (callback) this.#finish(callback, closedError())
    if (callback || this.#hasWarned) return
    this.#hasWarned = true
    process.emitWarning('Messages were discarded because their socket was closed before it could send them')
  }

  #finish(callback: Callback | undefined, error?: Error): void {
    queueMicrotask(() => {
      if (callback) callback.call(this.#emitter, error)
      else this.#emitter.emit('error', error)
    })
  }
}

function framesOf(message: unknown): Frame | Frame[] {
  return Array.isArray(message) ? Array.from(message, frameOf) : frameOf(message)
}

/** As in zeromq.js, `null` is an empty frame, and every other value that is not bytes becomes a string. */
function frameOf(value: unknown): Frame {
  if (typeof value === 'string' || types.isUint8Array(value)) return value
  if (types.isAnyArrayBuffer(value)) return new Uint8Array(value)
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
  try {
    return value === null ? '' : String(value)
  } catch {
    throw invalidType('message', 'bytes, or a value that can be converted to a string', value)
  }
}

/** The caller may reuse its memory while the frame is queued. */
function copyOf(frame: Frame): Frame {
  return typeof frame === 'string' ? frame : Buffer.from(frame)
}
