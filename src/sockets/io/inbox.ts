import * as threads from 'node:worker_threads'
import { CzmqError, errnoName } from '../../common/errors.ts'
import {
  FRAME_LARGE,
  FRAME_MORE,
  type Frames,
  MAX_METADATA_FRAMES,
  MAX_SMALL_FRAME_SIZE,
} from '../../event-loop/index.ts'
import { transferFailureOf } from '../../guards/failure.ts'
import { drainFrames } from '../../raw/io/drain.ts'
import type { Core, WaitQueue } from './core.ts'
import { channels } from './diagnostics.ts'

/** Small frames share a buffer (slab) of this size. Keeping one frame keeps its whole slab alive. */
const SLAB_SIZE = 16_384
/** The maximum number of messages that are read from libzmq before the program asks for them. */
export const MAX_PREFETCH = 256

/** Undefined in runtimes that lack this function. */
const markAsUntransferable = threads.markAsUntransferable as typeof threads.markAsUntransferable | undefined

type BufferClass = new (memory: ArrayBufferLike, offset: number, size: number) => Buffer

/**
 * Node's internal subclass of Buffer, which wraps existing memory. In other runtimes, this is Buffer itself.
 */
const FastBuffer = Reflect.get(Buffer, Symbol.species) as BufferClass

const hasFastBuffer = typeof FastBuffer === 'function' && (FastBuffer as unknown) !== Buffer

/**
 * Returns the first argument for {@link sliceOf}. Call it once per batch, not per frame, because reading
 * `slab.buffer` takes 15 ns.
 */
const memoryOf = hasFastBuffer
  ? (slab: Buffer): ArrayBufferLike => slab.buffer
  : (slab: Buffer): Buffer => slab

/** Like `subarray`, but without checking the arguments: 20 ns instead of 55. */
const sliceOf: (memory: ArrayBufferLike | Buffer, offset: number, size: number) => Buffer = hasFastBuffer
  ? (memory, offset, size) => new FastBuffer(memory as ArrayBufferLike, offset, size)
  : (slab, offset, size) => (slab as Buffer).subarray(offset, offset + size)

/** All sockets of a thread share these two arrays, which are read directly after the call that fills them. */
const frameSizes = new Int32Array(MAX_PREFETCH * 2)
const moreFlag = new Int32Array(1)

/**
 * The slab in which all sockets of a thread receive their first bytes, so that thousands of quiet sockets do
 * not need a slab each. A busy socket moves to its own slabs. Otherwise it would fill the shared slab
 * quickly, and each retained frame of a quiet socket would keep a different slab alive.
 */
const sharedSlab = newFrames()
const SHARED_SLAB_ALLOWANCE = 4096

function newFrames(): Frames {
  return { slab: Buffer.alloc(0), offset: 0, sizes: frameSizes, large: [] }
}

const NO_METADATA: readonly string[] = []

/**
 * The placeholder that replaces a message in the queue once it was returned, so that the queue does not keep
 * the message alive.
 */
const CONSUMED_MESSAGE: ReceivedMessage = []

/**
 * Whether an error means that a REQ or REP socket must send before it can receive. A receive that is allowed
 * to wait does not fail with this error, but waits until the socket has sent.
 */
export function isOutOfTurn(error: unknown): error is CzmqError {
  return error instanceof CzmqError && error.code === 'EFSM'
}

/** A message as it is received: its frames. */
export type ReceivedMessage = Buffer[]

/**
 * A queue of received messages, which are read from libzmq in batches ("drained") and returned one at a time.
 */
export abstract class Inbox implements WaitQueue {
  readonly #core: Core
  #frames = sharedSlab
  /** How many more bytes of {@link sharedSlab} this socket may use. */
  #allowance = SHARED_SLAB_ALLOWANCE
  /** Messages that were drained but not yet returned. */
  #messages: ReceivedMessage[] = []
  #nextIndex = 0
  /** The first frames of a message that has not been drained completely. */
  #partial: ReceivedMessage | null = null
  /** The maximum number of messages per drain; 1 turns read-ahead off. */
  prefetchLimit = MAX_PREFETCH
  /** The connection properties that are appended to each message. */
  metadataFrames = NO_METADATA
  #isReadAheadDisabled = false
  /** Whether the last drain emptied libzmq's queue, rather than stopping at a limit. */
  #isDrained = false

  constructor(core: Core) {
    this.#core = core
  }

  abstract readonly waiting: boolean
  abstract serve(): void

  end(): void {
    this.#clear()
  }

  #clear(): void {
    this.#messages = []
    this.#nextIndex = 0
  }

  /** Whether a message can be taken without asking libzmq. */
  get hasMessage(): boolean {
    return this.#nextIndex < this.#messages.length
  }

  /**
   * Whether another message may be available. If false, the caller can skip a call to libzmq that would find
   * nothing.
   */
  get mayHaveMore(): boolean {
    return this.hasMessage || !this.#isDrained
  }

  /**
   * Returns the next message, or undefined if none has arrived. Throws for any libzmq error except `EAGAIN`.
   */
  take(): ReceivedMessage | undefined {
    while (this.#nextIndex === this.#messages.length) if (!this.#drain()) return undefined
    const message = this.#shift()
    if (channels.receive.hasSubscribers) this.#core.publish('receive', { message: message.slice() })
    return message
  }

  /**
   * Like {@link take}, but does not publish the message to the diagnostics channel. Use it for messages that
   * the program does not see.
   */
  takeUntraced(): ReceivedMessage | undefined {
    while (!this.hasMessage) if (!this.#drain()) return undefined
    return this.#shift()
  }

  #shift(): ReceivedMessage {
    const message = this.#messages[this.#nextIndex] as ReceivedMessage
    this.#messages[this.#nextIndex++] = CONSUMED_MESSAGE
    return message
  }

  /**
   * Appends available messages to `messages`, until it has `limit` entries. If receiving fails, the error is
   * left for the next call to throw, so that the messages already taken are not lost.
   */
  takeMore(messages: ReceivedMessage[], limit: number): ReceivedMessage[] {
    while (messages.length < limit && this.mayHaveMore && !this.#core.closed && this.#core.takeBudget()) {
      const message = this.#takeIgnoringErrors()
      if (message === undefined) break
      messages.push(message)
    }
    return messages
  }

  #takeIgnoringErrors(): ReceivedMessage | undefined {
    try {
      return this.take()
    } catch {
      return undefined
    }
  }

  /**
   * Receives a message into `target`, and returns its size. Returns the message itself if it does not fit or
   * has several frames, and undefined if none has arrived.
   */
  takeInto(target: Uint8Array): number | ReceivedMessage | undefined {
    if (this.hasMessage || this.#partial) return this.take()
    const result = this.#core.backend.receiveInto(this.#core.pointer, target, moreFlag)
    this.#core.markUsed(this)
    if (typeof result !== 'number') return this.#completeMessage(result)
    if (result < 0) return this.#throwUnlessEmpty(-result)
    this.#core.charge(result)
    if (channels.receive.hasSubscribers)
      this.#core.publish('receive', { message: [target.subarray(0, result)] })
    return result
  }

  /** Returns the whole message that starts with this frame. */
  #completeMessage(frame: Buffer): ReceivedMessage | undefined {
    if (moreFlag[0] === 0) {
      if (channels.receive.hasSubscribers) this.#core.publish('receive', { message: [frame] })
      return [frame]
    }
    this.#partial = [frame]
    return this.take()
  }

  /** Returns undefined if `errno` only means that no message has arrived; otherwise throws. */
  #throwUnlessEmpty(errno: number): undefined {
    const code = errnoName(errno)
    if (code === 'EAGAIN') return
    const failure = transferFailureOf(errno, 'zmq_msg_recv', this.#core.pointer)
    throw isOutOfTurn(failure) ? failure : this.#core.publishError(failure)
  }

  /**
   * Returns `error`. If it is an `EFSM` error, first publishes it to the diagnostics channel. For calls that
   * fail with that error instead of waiting.
   */
  publishIfOutOfTurn(error: unknown): unknown {
    return isOutOfTurn(error) ? this.#core.publishError(error) : error
  }

  /**
   * Turns read-ahead off, because other code receives from the socket too. Completes a partly drained
   * message.
   */
  disableReadAhead(): void {
    if (this.#isReadAheadDisabled) return
    this.#isReadAheadDisabled = true
    this.drainPartialMessage()
  }

  /** Reads available frames from libzmq; returns false if there are none. */
  #drain(): boolean {
    const frames = this.#frames
    if (frames.slab.length - frames.offset < MAX_SMALL_FRAME_SIZE) this.#newSlab()
    // A drain that threw, perhaps on another socket, may have left frames behind
    if (frames.large.length > 0) frames.large = []
    const { backend, pointer } = this.#core
    const limit = this.#isReadAheadDisabled ? 1 : this.prefetchLimit
    const count =
      this.metadataFrames.length === 0
        ? backend.drain(pointer, frames, limit)
        : drainFrames(pointer, frames, limit, this.metadataFrames)
    this.#core.markUsed(this)
    if (count < 0) return this.#throwUnlessEmpty(-count) ?? false
    if (!this.hasMessage) this.#clear()
    this.#assembleMessages(count)
    return true
  }

  /** Drops the drained messages that fail a test. */
  filter(isWanted: (message: ReceivedMessage) => boolean): void {
    this.drainPartialMessage()
    if (!this.hasMessage) return
    this.#messages = this.#messages.slice(this.#nextIndex).filter(isWanted)
    this.#nextIndex = 0
  }

  /**
   * Drains the remaining frames of a partly received message. Call it before disconnecting, because libzmq
   * must not end a connection in the middle of a message.
   */
  drainPartialMessage(): void {
    while (this.#partial !== null && this.#drain());
  }

  #newSlab(): void {
    this.#frames.slab = Buffer.allocUnsafeSlow(SLAB_SIZE)
    // Transferring one frame's memory to another thread would detach all frames of the slab. Node protects
    // its Buffer pool in the same way
    markAsUntransferable?.(this.#frames.slab.buffer)
    this.#frames.offset = 0
  }

  #chargeLarge(): void {
    for (const frame of this.#frames.large) this.#core.charge(frame.length)
    this.#frames.large = []
    // Prompt V8 to free unused young buffers. It does that only when it allocates a buffer itself, and large
    // frames use libzmq's memory instead. Without this allocation, V8 marks the whole heap every 64 MiB, and
    // receiving 1 GB in frames of 1 MiB takes 1.4 s instead of 0.7 s
    void new ArrayBuffer(1)
  }

  /** Groups `count` drained frames into messages. */
  #assembleMessages(count: number): void {
    const { slab, sizes, large } = this.#frames
    const memory = memoryOf(slab)
    let { offset } = this.#frames
    let message = this.#partial
    let nextLarge = 0
    for (let index = 0; index < count; index++) {
      const entry = sizes[index] as number
      const size = entry >> 2
      let frame: Buffer
      if (entry & FRAME_LARGE) frame = large[nextLarge++] as Buffer
      else {
        frame = sliceOf(memory, offset, size)
        offset += (size + 7) & ~7
      }
      if (message) message.push(frame)
      else message = [frame]
      if (!(entry & FRAME_MORE)) {
        this.#messages.push(message)
        message = null
      }
    }
    this.#partial = message
    const used = offset - this.#frames.offset
    this.#frames.offset = offset
    const hadSpace =
      count + MAX_METADATA_FRAMES < sizes.length &&
      slab.length - offset >= MAX_SMALL_FRAME_SIZE &&
      nextLarge === 0
    this.#isDrained = hadSpace && this.#messages.length < (this.#isReadAheadDisabled ? 1 : this.prefetchLimit)
    if (nextLarge > 0) this.#chargeLarge()
    if (this.#frames === sharedSlab) this.#useAllowance(used)
  }

  #useAllowance(bytes: number): void {
    this.#allowance -= bytes
    if (this.#allowance < 0) this.#frames = newFrames()
  }
}
