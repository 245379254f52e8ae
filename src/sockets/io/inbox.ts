import * as threads from 'node:worker_threads'
import { CzmqError, errnoName } from '../../common/errors.ts'
import {
  FRAME_LARGE,
  FRAME_MORE,
  type Frames,
  MAX_METADATA_FRAMES,
  MAX_SMALL_FRAME_SIZE,
} from '../../event-loop/index.ts'
import { takeConflateWarning } from '../../guards/conflate.ts'
import { transferFailureOf } from '../../guards/failure.ts'
import { drainFrames } from '../../raw/io/drain.ts'
import { processCommands } from '../../raw/io/socket-state.ts'
import type { Core, WaitQueue } from './core.ts'
import { channels } from './diagnostics.ts'
import type { MessageStore } from './event-reader.ts'
import { MAX_PREFETCH, ReadAhead } from './read-ahead.ts'

/** Small frames share a buffer (slab) of this size. Keeping one frame keeps its whole slab alive. */
const SLAB_SIZE = 16_384

/** Undefined in runtimes that lack this function. */
const markAsUntransferable = threads.markAsUntransferable as typeof threads.markAsUntransferable | undefined

type BufferClass = new (memory: ArrayBufferLike, offset: number, size: number) => Buffer

/**
 * Node's internal subclass of Buffer, which wraps existing memory. In other runtimes, this is Buffer itself.
 */
const FastBuffer = Reflect.get(Buffer, Symbol.species) as BufferClass

const hasFastBuffer = typeof FastBuffer === 'function' && (FastBuffer as unknown) !== Buffer

/**
 * Returns the first argument for {@link sliceOf}. Call it once per slab, because reading `slab.buffer` takes
 * 15 ns.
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

interface SlabFrames extends Frames {
  /** The result of {@link memoryOf} for the slab. */
  memory: ArrayBufferLike | Buffer
}

function newFrames(): SlabFrames {
  const slab = Buffer.alloc(0)
  return { slab, memory: memoryOf(slab), offset: 0, sizes: frameSizes, large: [] }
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

/** Tests whether the program still wants a message. */
export type MessageFilter = (message: ReceivedMessage) => boolean

/**
 * A queue of received messages, which are read from libzmq in batches ("drained") and returned one at a time.
 * A drain always ends between two messages. docs/internals/event-loop.md has the rule for reading ahead.
 */
export abstract class Inbox implements WaitQueue, MessageStore {
  readonly #core: Core
  #frames = sharedSlab
  /** How many more bytes of {@link sharedSlab} this socket may use. */
  #allowance = SHARED_SLAB_ALLOWANCE
  /**
   * From `#nextIndex` to `#endIndex`, the messages that were drained but not yet returned. The array is
   * reused, because most drains are small, and would spend much of their time on growing a new one.
   */
  #messages: ReceivedMessage[] = []
  #nextIndex = 0
  #endIndex = 0
  /** During a drain, the first frames of a message that has more. */
  #partial: ReceivedMessage | null = null
  readonly #readAhead = new ReadAhead()
  /** The filter for the drained messages, if subscriptions have changed since libzmq filtered them. */
  #filter: MessageFilter | null = null
  /**
   * Whether libzmq may have messages that no longer match. It would discard them during a read ahead, although
   * the program may subscribe to them again before their turn.
   */
  mayHaveUnwanted = false
  /** The maximum number of messages per drain; 1 turns read-ahead off. */
  prefetchLimit = MAX_PREFETCH
  /** Whether the program must handle each message before the next is read, so that a batch has only one. */
  isLockstep = false
  /** Whether the next receive is the first with `conflate`. */
  mustCheckConflate = false
  /** The connection properties that are appended to each message. */
  metadataFrames = NO_METADATA
  /** Whether other code receives from the C socket too, so that no message may be read ahead. */
  isReadAheadDisabled = false
  /** Whether the last drain emptied libzmq's queue, rather than stopping at a limit. */
  #isDrained = false
  /** Whether the last drained message had several frames. */
  #wasMultipart = true
  /** Whether a REQ socket has sent a request, and has not read its reply. */
  awaitsReply = false

  constructor(core: Core) {
    this.#core = core
    core.eventReader.store = this
  }

  abstract readonly waiting: boolean
  abstract readonly awaitedEvents: number
  abstract serve(): void

  end(): void {
    this.#messages = []
    this.#rewind()
  }

  /** Call it only when no message is left. */
  #rewind(): void {
    this.#nextIndex = 0
    this.#endIndex = 0
    this.#filter = null
  }

  /** Whether a message can be taken without asking libzmq. */
  get hasMessage(): boolean {
    if (this.#filter !== null) this.#skipUnwanted(this.#filter)
    return this.#nextIndex < this.#endIndex
  }

  #skipUnwanted(isWanted: MessageFilter): void {
    while (this.#nextIndex < this.#endIndex && !isWanted(this.#messages[this.#nextIndex] as ReceivedMessage))
      this.#shift()
  }

  /**
   * Whether another message may be available. It is valid only directly after a drain. If false, the caller
   * can skip a call to libzmq that would find nothing.
   */
  protected get mayHaveMore(): boolean {
    return this.hasMessage || !this.#isDrained
  }

  /** Returns whether a message can be taken, after asking libzmq if necessary. Throws like {@link take}. */
  fill(): boolean {
    if (this.hasMessage) return true
    if (this.prefetchLimit === 1) return this.#drain(1) > 0
    const count = this.#drain(this.mayHaveUnwanted ? 1 : this.#readAhead.nextLimit())
    if (count === 0) this.mayHaveUnwanted = false
    this.#readAhead.record(count)
    return count > 0
  }

  /**
   * Returns the next message, or undefined if none has arrived. Throws for any libzmq error except `EAGAIN`.
   */
  take(): ReceivedMessage | undefined {
    return this.fill() ? this.#handOver() : undefined
  }

  /**
   * Returns a message that was read ahead, without publishing it to the diagnostics channel. Use it for
   * messages that the program does not see.
   */
  takeUntraced(): ReceivedMessage | undefined {
    return this.hasMessage ? this.#shift() : undefined
  }

  #handOver(): ReceivedMessage {
    const message = this.#shift()
    if (channels.receive.hasSubscribers) this.#core.publish('receive', { message: message.slice() })
    return message
  }

  #shift(): ReceivedMessage {
    const message = this.#messages[this.#nextIndex] as ReceivedMessage
    this.#messages[this.#nextIndex++] = CONSUMED_MESSAGE
    return message
  }

  /** Returns up to `limit` messages, or undefined if none has arrived. Throws like {@link take}. */
  protected takeBatch(limit: number): ReceivedMessage[] | undefined {
    if (this.hasMessage) return this.takeMore([this.#handOver()], limit)
    return this.#drain(limit) > 0 ? this.#append([this.#handOver()], limit) : undefined
  }

  /**
   * Appends the messages that have arrived to `messages`, until it has `limit` entries or the budget is used
   * up. If receiving fails, the error is left for the next call to throw, so that no message is lost.
   */
  takeMore(messages: ReceivedMessage[], limit: number): ReceivedMessage[] {
    this.#isDrained = false
    return this.#core.closed ? messages : this.#append(messages, limit)
  }

  #append(messages: ReceivedMessage[], limit: number): ReceivedMessage[] {
    if (this.isLockstep) return messages
    const { budget } = this.#core
    for (; messages.length < limit && budget.left > 0; budget.left--) {
      const wanted = Math.min(limit - messages.length, budget.left)
      if (!this.hasMessage && (this.#isDrained || !this.#drainQuietly(wanted))) break
      messages.push(this.#handOver())
    }
    return messages
  }

  /** Reads all messages that have arrived, and returns them. They are still handed over as usual. */
  peekAll(): readonly ReceivedMessage[] {
    while (this.#drainQuietly(MAX_PREFETCH));
    this.#core.scheduleServe()
    return this.#messages.slice(this.#nextIndex, this.#endIndex)
  }

  storeNext(): void {
    this.#drainQuietly(1)
  }

  /** Returns whether a message was drained. An error is left for the next call to throw. */
  #drainQuietly(limit: number): boolean {
    try {
      return this.#drain(limit) > 0
    } catch {
      return false
    }
  }

  /**
   * Receives a message into `target`, and returns its size. Returns the message itself if it does not fit or
   * has several frames, and undefined if none has arrived.
   */
  takeInto(target: Uint8Array): number | ReceivedMessage | undefined {
    if (this.hasMessage) return this.#handOver()
    this.prepareToReceive()
    const result = this.#core.backend.receiveInto(this.#core.pointer, target, moreFlag)
    this.#core.markUsed(this)
    if (typeof result === 'number' && result < 0) return this.#throwUnlessEmpty(-result)
    this.awaitsReply = false
    if (typeof result !== 'number') return this.#completeMessage(result)
    this.#core.budget.charge(result)
    if (channels.receive.hasSubscribers)
      this.#core.publish('receive', { message: [target.subarray(0, result)] })
    return result
  }

  /** Returns the whole message that starts with this frame. */
  #completeMessage(frame: Buffer): ReceivedMessage | undefined {
    this.#rewind()
    if (moreFlag[0] === 0) this.#messages[this.#endIndex++] = [frame]
    else this.#partial = [frame]
    this.#finishPartial()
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
   * Sets the filter for the messages that were read ahead. Like libzmq's own filter, it is applied only when
   * a message is asked for, so a subscription that is removed and added again loses nothing.
   */
  setFilter(isWanted: MessageFilter): void {
    this.#filter = null
    if (!this.isReadAheadDisabled) this.#core.eventReader.finishMessage()
    if (this.hasMessage) this.#filter = isWanted
  }

  /**
   * Call it before receiving from the C socket. libzmq processes commands at every hundredth frame, even in
   * the middle of a message. If that can damage the message, they are processed beforehand.
   */
  prepareToReceive(): void {
    const { eventReader } = this.#core
    if (eventReader.mayBreakMessages && !eventReader.hasPeeked) processCommands(this.#core.pointer)
    eventReader.hasPeeked = false
    if (this.mustCheckConflate) this.#checkConflate()
  }

  #checkConflate(): void {
    this.mustCheckConflate = false
    const warning = takeConflateWarning(this.#core.pointer, true)
    if (warning) process.emitWarning(warning)
  }

  /** Reads up to `wanted` whole messages from libzmq, and returns their number. */
  #drain(wanted: number): number {
    if (this.#nextIndex === this.#endIndex) this.#rewind()
    const before = this.#endIndex
    const isSingle =
      this.isReadAheadDisabled || (this.#wasMultipart && this.#core.eventReader.mayBreakMessages)
    this.prepareToReceive()
    if (!this.#readFrames(isSingle ? 1 : Math.min(wanted, this.prefetchLimit))) return 0
    if (this.#partial !== null) this.#finishPartial()
    const end = this.#endIndex
    if (end === before) return 0
    this.awaitsReply = false
    this.#wasMultipart = (this.#messages[end - 1] as ReceivedMessage).length > 1
    return end - before
  }

  /** Reads the remaining frames of a message. If libzmq no longer has them, the message is dropped. */
  #finishPartial(): void {
    try {
      while (this.#partial !== null && this.#readFrames(1));
    } finally {
      this.#partial = null
    }
  }

  /** Reads the frames of up to `limit` messages, or until the buffers are full. Returns false if there are none. */
  #readFrames(limit: number): boolean {
    const frames = this.#frames
    if (frames.slab.length - frames.offset < MAX_SMALL_FRAME_SIZE) this.#newSlab()
    // A drain that threw, perhaps on another socket, may have left frames behind
    if (frames.large.length > 0) frames.large = []
    const { backend, pointer } = this.#core
    const count =
      this.metadataFrames.length === 0
        ? backend.drain(pointer, frames, limit)
        : drainFrames(pointer, frames, limit, this.metadataFrames)
    this.#core.markUsed(this)
    if (count < 0) return this.#throwUnlessEmpty(-count) ?? false
    this.#assembleMessages(count, this.#endIndex + limit)
    return true
  }

  #newSlab(): void {
    this.#frames.slab = Buffer.allocUnsafeSlow(SLAB_SIZE)
    // Transferring one frame's memory to another thread would detach all frames of the slab. Node protects
    // its Buffer pool in the same way
    markAsUntransferable?.(this.#frames.slab.buffer)
    this.#frames.memory = memoryOf(this.#frames.slab)
    this.#frames.offset = 0
  }

  #chargeLarge(): void {
    for (const frame of this.#frames.large) this.#core.budget.charge(frame.length)
    this.#frames.large = []
    // Prompt V8 to free unused young buffers. It does that only when it allocates a buffer itself, and large
    // frames use libzmq's memory instead. Without this allocation, V8 marks the whole heap every 64 MiB, and
    // receiving 1 GB in frames of 1 MiB takes 1.4 s instead of 0.7 s
    void new ArrayBuffer(1)
  }

  /** Groups `count` drained frames into messages. The drain has stopped at `maxMessages` in the queue. */
  #assembleMessages(count: number, maxMessages: number): void {
    const { slab, memory, sizes, large } = this.#frames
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
        this.#messages[this.#endIndex++] = message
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
    this.#isDrained = hadSpace && this.#endIndex < maxMessages
    if (nextLarge > 0) this.#chargeLarge()
    if (this.#frames === sharedSlab) this.#useAllowance(used)
  }

  #useAllowance(bytes: number): void {
    this.#allowance -= bytes
    if (this.#allowance < 0) this.#frames = newFrames()
  }
}
