import { types } from 'node:util'
import { sizeOf } from '../../common/arguments.ts'
import { errnoName, invalidType } from '../../common/errors.ts'
import { MAX_PARTS, type Send, type SendParts } from '../../event-loop/index.ts'
import { transferFailureOf } from '../../guards/failure.ts'
import { refuseMultipartIfConflating } from '../../guards/sockets.ts'
import { DONTWAIT, POLLOUT, SNDMORE } from '../../raw/generated/constants.ts'
import { endBrokenMessage } from '../../raw/io/broken-message.ts'
import { BYTES_PER_BUDGET_UNIT } from './budget.ts'
import type { Core, WaitQueue } from './core.ts'
import { channels } from './diagnostics.ts'
import { Queue } from './queue.ts'
import {
  checkWaitOptions,
  closedWhileWaitingError,
  type TimedOperation,
  timeoutError,
  Waiter,
  type WaitOptions,
} from './waiting.ts'

/**
 * A value that can be sent as a frame. A string is sent as UTF-8, a number as decimal text, and `null` as an
 * empty frame.
 */
export type MessageLike = ArrayBufferView | ArrayBuffer | SharedArrayBuffer | string | number | null

/** The diagnostics channel for sends. It is cached, because it is checked for every message. */
const sendChannel = channels.send

/** libzmq's errno for a call out of turn. */
const EFSM = 156384763

interface PendingSend {
  readonly frames: (Uint8Array | string)[]
  readonly waiter: Waiter<void>
}

/** Sends without blocking. At the high-water mark, messages are queued in order. */
export class Sender implements WaitQueue, TimedOperation {
  /**
   * `POLLOUT` while the socket is not writable. It is 0 if sending would block although the socket is
   * writable, because waiting for `POLLOUT` would not help then.
   */
  awaitedEvents: number = POLLOUT
  readonly #core: Core
  /** The native send function. It is created on first use, because that is slow. */
  #send: Send | undefined
  /** The native function for multipart messages, created on first use. */
  #sendParts: SendParts | undefined
  readonly #pending = new Queue<PendingSend>()
  /**
   * Whether multipart messages are known to be allowed. The result is cached, because the check takes longer
   * than sending a message.
   */
  #isMultipartAllowed = false
  /** Called with each message that is to be sent. */
  onMessage: ((message: MessageLike | MessageLike[]) => void) | null = null
  /** Set during close, once libzmq has refused a queued message. */
  #isFull = false
  /** Called after libzmq has accepted a message. */
  onSent: (() => void) | null = null
  /** Calls of `sendMany` that are waiting for their source. They reject when the socket is closed. */
  sendManyCalls: Set<Waiter<void>> | null = null

  constructor(core: Core) {
    this.#core = core
    core.add(this)
  }

  get waiting(): boolean {
    return this.#pending.size > 0
  }

  get description(): string {
    return `${this.#core.name}.send`
  }

  retry(): void {
    this.#flush()
  }

  /**
   * Sends a message if that is possible at once, and returns whether it was sent. Throws for any libzmq error
   * except `EAGAIN`.
   */
  trySend(message: MessageLike | MessageLike[]): boolean {
    if (this.#pending.size > 0) this.#flush()
    return this.#sendIfFirst(message)
  }

  /** Sends the queued messages that wait only for the budget, so that they do not hold up a new one. */
  #flush(): void {
    if (this.#core.closed) return
    if (this.#core.events() & POLLOUT) this.#sendPending(() => true)
    this.#core.scheduleServe()
  }

  /** Sends a message if no other is queued and libzmq has room. */
  #sendIfFirst(message: MessageLike | MessageLike[]): boolean {
    if (this.onMessage !== null) this.onMessage(message)
    if (this.#core.eventReader.holdsRequest) this.#throwUnlessFull(EFSM)
    const isSent = this.#tryFastPath(message) || this.#tryGeneralPath(message)
    if (isSent && this.onSent !== null) this.onSent()
    return isSent
  }

  /**
   * The fast path: sends a single small frame, and returns whether it was sent. If not, the general path
   * tries again. Large frames skip the fast path, because each attempt copies the frame.
   */
  #tryFastPath(frame: MessageLike | MessageLike[]): boolean {
    if (typeof frame !== 'string' && !types.isUint8Array(frame)) return false
    if (this.#pending.size > 0 || sendChannel.hasSubscribers || this.#core.closed) return false
    if (lengthOf(frame) >= BYTES_PER_BUDGET_UNIT) return false
    if ((this.#send ?? this.#createSend())(frame) !== undefined) return false
    this.#core.markUsed(this)
    return true
  }

  #createSend(): Send {
    this.#send = this.#core.backend.sender(this.#core.pointer)
    return this.#send
  }

  #tryGeneralPath(message: MessageLike | MessageLike[]): boolean {
    const frames = Array.isArray(message) ? framesOf(message) : frameOf(message)
    this.#core.checkOpen()
    if (this.#pending.size > 0) return false
    this.#core.markUsed(this)
    // Reading the events processes pending commands, which may free space in the queue
    const isSent =
      this.#trySendFrames(frames) || ((this.#core.events() & POLLOUT) !== 0 && this.#trySendFrames(frames))
    if (sendChannel.hasSubscribers && isSent) this.#core.publish('send', { message: copyFrames(frames) })
    return isSent
  }

  /** Sends a message, after any that are already queued. */
  send(message: MessageLike | MessageLike[], options?: WaitOptions): Promise<void> {
    try {
      const timeout = checkWaitOptions(options, this.#core.timeouts.send)
      const hasBudget = this.#core.budget.take()
      if (timeout === 0) return this.trySend(message) ? SENT_PROMISE : Promise.reject(timeoutError(this))
      // If the socket has used up its budget for this event loop iteration, the message is still sent, and
      // only the promise waits for the next iteration. Queueing the message would cost a copy
      if (this.#sendIfFirst(message)) return hasBudget ? SENT_PROMISE : this.#core.waitForBudget()
      return this.#wait(copyMessage(message), timeout, options?.signal)
    } catch (error) {
      return Promise.reject(error as Error)
    }
  }

  /**
   * Sends the queued messages. It tries even if the socket is not writable, because the attempt may report an
   * error.
   */
  serve(): void {
    this.#core.events()
    this.#sendPending(this.#takeBudget)
    if (this.#pending.size === 0) return
    this.awaitedEvents = ~this.#core.events() & POLLOUT
    if (this.awaitedEvents === 0) this.#sendPending(this.#takeBudget)
    if (this.#pending.size > 0) this.#core.wait()
  }

  readonly #takeBudget = (): boolean => this.#core.budget.take()

  #sendPending(mayContinue: () => boolean): void {
    for (let next = this.#pending.peek(); next && mayContinue(); next = this.#pending.peek()) {
      try {
        if (!this.#sendAll(next.frames)) return
        this.#publishSend(next.frames)
        this.onSent?.()
        next.waiter.resolve()
      } catch (error) {
        next.waiter.reject(error)
      }
      this.#pending.shift()
    }
  }

  /**
   * Called before the socket is closed. Passes libzmq the queued messages that it accepts at once, and
   * rejects the others.
   */
  end(): void {
    for (const { frames, waiter } of this.#pending.drain()) {
      if (this.#sendAtClose(frames)) waiter.resolve()
      else waiter.reject(closedWhileWaitingError())
    }
    for (const each of this.sendManyCalls ?? []) each.reject(closedWhileWaitingError())
  }

  /**
   * Sends a queued message while the socket is closing, and returns whether libzmq accepted it. Once libzmq
   * has refused one message, no later message is tried, to keep the order.
   */
  #sendAtClose(frames: PendingSend['frames']): boolean {
    if (this.#isFull) return false
    try {
      this.#isFull = !this.#sendAll(frames)
    } catch {
      this.#isFull = true
    }
    if (!this.#isFull) this.#publishSend(frames)
    return !this.#isFull
  }

  #publishSend(frames: PendingSend['frames']): void {
    if (sendChannel.hasSubscribers) this.#core.publish('send', { message: frames })
  }

  #wait(frames: PendingSend['frames'], timeout: number, signal: AbortSignal | undefined): Promise<void> {
    this.#core.checkOpen()
    const waiter = new Waiter<void>()
    const pending = { frames, waiter }
    this.#pending.push(pending)
    try {
      const remove = (): void => {
        this.#pending.remove(pending)
        // The removed message may have held up later ones
        this.#core.scheduleServe()
      }
      waiter.armTimeoutAndSignal(timeout, signal, remove, this)
      this.#core.wait()
    } catch (error) {
      this.#pending.remove(pending)
      waiter.reject(error)
    }
    return waiter.promise
  }

  #trySendFrames(frames: Uint8Array | string | (Uint8Array | string)[]): boolean {
    return Array.isArray(frames) ? this.#sendAll(frames) : this.#sendFrame(frames)
  }

  /**
   * Sends all frames of a message; an empty array sends nothing. The high-water mark applies only to the
   * first frame. If the peer disconnects in the middle, libzmq drops the earlier frames, and the whole
   * message is sent again.
   */
  #sendAll(frames: (Uint8Array | string)[]): boolean {
    if (frames.length > 1 && (this.#core.isHandleShared || !this.#isMultipartAllowed))
      this.#checkMultipartAllowed()
    const errno =
      this.#sendParts && frames.length <= MAX_PARTS
        ? callWithFixedArity(this.#sendParts, frames)
        : this.#sendEach(frames)
    if (errno !== undefined) return this.#throwUnlessFull(errno)
    for (const frame of frames) this.#core.budget.charge(lengthOf(frame))
    return true
  }

  /** Sends a message frame by frame, with the same results as {@link SendParts}. */
  #sendEach(frames: (Uint8Array | string)[]): number | undefined {
    const last = frames.length - 1
    for (let index = 0; index <= last; index++) {
      const errno = (this.#send ?? this.#createSend())(
        frames[index] as Uint8Array | string,
        index < last ? DONTWAIT | SNDMORE : DONTWAIT,
      )
      if (errno !== undefined) return index > 0 && index < last ? -errno : errno
    }
    return undefined
  }

  #checkMultipartAllowed(): void {
    refuseMultipartIfConflating(this.#core.pointer)
    this.#isMultipartAllowed = true
    this.#sendParts ??= this.#core.backend.partsSender?.(this.#core.pointer)
  }

  /**
   * Clears the cached multipart check. Call it after setting `conflate`, which forbids multipart messages.
   */
  resetMultipartCheck(): void {
    this.#isMultipartAllowed = false
  }

  #sendFrame(frame: Uint8Array | string): boolean {
    const errno = (this.#send ?? this.#createSend())(frame)
    if (errno !== undefined) return this.#throwUnlessFull(errno)
    this.#core.budget.charge(lengthOf(frame))
    return true
  }

  /**
   * Handles a failed send. Returns false for `EAGAIN`, which means that the message can be sent later;
   * otherwise throws. A negative `result` means that the message was partly sent.
   */
  #throwUnlessFull(result: number): false {
    const errno = Math.abs(result)
    if (errnoName(errno) !== 'EAGAIN')
      throw this.#core.publishError(transferFailureOf(errno, 'zmq_send', this.#core.pointer))
    if (result < 0) endBrokenMessage(this.#core.pointer)
    return false
  }
}

/**
 * Calls `send` without spreading `frames`. V8 calls the addon directly only if it knows the number of
 * arguments.
 */
function callWithFixedArity(send: SendParts, frames: (Uint8Array | string)[]): number | undefined {
  if (frames.length === 2) return send(frames[0] ?? EMPTY_FRAME, frames[1] ?? EMPTY_FRAME)
  if (frames.length === 3)
    return send(frames[0] ?? EMPTY_FRAME, frames[1] ?? EMPTY_FRAME, frames[2] ?? EMPTY_FRAME)
  return send(...frames)
}

function lengthOf(frame: Uint8Array | string): number {
  return typeof frame === 'string' ? frame.length : sizeOf(frame)
}

/** The result of every send that did not wait. It is shared, because creating a promise takes 10 ns. */
export const SENT_PROMISE = Promise.resolve()
const EMPTY_FRAME = new Uint8Array(0)

function frameOf(value: MessageLike | undefined, index = -1): Uint8Array | string {
  if (typeof value === 'string') return value
  if (types.isUint8Array(value)) return value
  if (typeof value === 'number') return String(value)
  if (value === null) return EMPTY_FRAME
  if (types.isAnyArrayBuffer(value)) return new Uint8Array(value)
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
  throw invalidFrameError(index < 0 ? 'message' : `message[${index}]`, value)
}

function invalidFrameError(name: string, value: unknown): TypeError {
  const isSingle = name === 'message'
  const expected = isSingle
    ? 'a string, a number, null, a buffer or an array of these'
    : 'a string, a number, null or a buffer'
  return invalidType(name, `${expected}; sendJson sends other values`, value)
}

/**
 * Converts and checks all frames of a message, so that an invalid frame is found before any is sent. It calls
 * no method of the caller's array.
 */
function framesOf(message: readonly (MessageLike | undefined)[]): (Uint8Array | string)[] {
  const frames: (Uint8Array | string)[] = new Array(Math.min(message.length, MAX_PARTS))
  for (let index = 0; index < frames.length || index < message.length; index++)
    frames[index] = frameOf(message[index], index)
  return frames
}

/** Copies a message for the queue, because the caller may reuse its memory. */
function copyMessage(message: MessageLike | MessageLike[]): (Uint8Array | string)[] {
  return copyFrames(Array.isArray(message) ? framesOf(message) : frameOf(message))
}

function copyFrames(frames: Uint8Array | string | (Uint8Array | string)[]): (Uint8Array | string)[] {
  const all = Array.isArray(frames) ? frames : [frames]
  return all.map((each) => (typeof each === 'string' ? each : copyOf(each)))
}

/**
 * Copies a view with the Uint8Array constructor, which runs none of the view's getters. An empty view is not
 * passed to the constructor, which would throw if the view is detached.
 */
function copyOf(view: Uint8Array): Uint8Array {
  return sizeOf(view) === 0 ? EMPTY_FRAME : new Uint8Array(view)
}
