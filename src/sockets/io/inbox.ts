import * as threads from 'node:worker_threads'
import { CzmqError, errnoName } from '../../common/errors.ts'
import { FRAME_LARGE, FRAME_MORE, type Frames, SMALL_SIZE } from '../../event-loop/index.ts'
import { transferFailureOf } from '../../guards/failure.ts'
import type { Core, WaitQueue } from './core.ts'
import { channels } from './diagnostics.ts'

/** Small frames received together share memory of this size; a frame that is kept keeps it all. */
const SLAB_SIZE = 16_384
/** How many messages may be taken from libzmq before they are asked for. */
export const PREFETCH = 256

/** Not everywhere there is one. */
const { markAsUntransferable } = threads as Partial<Pick<typeof threads, 'markAsUntransferable'>>

type BufferClass = new (memory: ArrayBufferLike, offset: number, size: number) => Buffer

/** The class that Node's Buffers have; elsewhere Buffer itself, which makes none of memory. */
const FastBuffer = Reflect.get(Buffer, Symbol.species) as BufferClass

const isFast = typeof FastBuffer === 'function' && (FastBuffer as unknown) !== Buffer

/** Where frames are made of parts of a slab: its memory, because asking each time for that takes 15 ns. */
const memoryOf = isFast ? (slab: Buffer): ArrayBufferLike => slab.buffer : (slab: Buffer): Buffer => slab

/** What `subarray` answers, in 20 ns instead of 55: its arguments need no checks. */
const sliceOf: (memory: ArrayBufferLike | Buffer, offset: number, size: number) => Buffer = isFast
  ? (memory, offset, size) => new FastBuffer(memory as ArrayBufferLike, offset, size)
  : (slab, offset, size) => (slab as Buffer).subarray(offset, offset + size)

/** These two are read directly after the call that fills them, so all sockets of a thread share them. */
const frameSizes = new Int32Array(PREFETCH * 2)
const more = new Int32Array(1)

/**
 * All sockets of a thread receive their first bytes here, so that thousands of quiet ones need no slab each. Busy ones get their own:
 * otherwise each frame that a program keeps of a quiet socket would keep a whole slab.
 */
const firstFrames = newFrames()
const ALLOWANCE = 4096

function newFrames(): Frames {
  return { slab: Buffer.alloc(0), offset: 0, sizes: frameSizes, large: [] }
}

/** Takes the place of a message that was handed out, so that the socket does not keep it. */
const HANDED_OUT: ReceivedMessage = []

/** A REQ or REP has to send before it receives again: calls that may wait do so until it is their turn. */
export function isOutOfTurn(error: unknown): error is CzmqError {
  return error instanceof CzmqError && error.code === 'EFSM'
}

/** A message as it is received: its frames. */
export type ReceivedMessage = Buffer[]

/** Messages that have come: drained from libzmq in one call, and taken one by one in their order. */
export abstract class Inbox implements WaitQueue {
  readonly #core: Core
  #frames = firstFrames
  /** How many more bytes of {@link firstFrames} this socket may use. */
  #allowance = ALLOWANCE
  /** Messages that were drained and not yet handed out. */
  #inbox: ReceivedMessage[] = []
  #next = 0
  /** The beginning of a message whose end was not yet drained. */
  #partial: ReceivedMessage | null = null
  /** Messages a drain; 1 where libzmq must not be asked ahead. */
  prefetchLimit = PREFETCH
  #shared = false
  /** The last drain has found no more, and did not end because it had enough. */
  #isDrained = false

  constructor(core: Core) {
    this.#core = core
  }

  abstract readonly waiting: boolean
  abstract serve(): void

  end(): void {
    this.#inbox = []
    this.#next = 0
  }

  /** Whether a message can be taken without asking libzmq. */
  get hasMessage(): boolean {
    return this.#next < this.#inbox.length
  }

  /** Whether it is worth asking for another message after one: else libzmq would be asked twice in a row, in vain. */
  get mayHaveMore(): boolean {
    return this.hasMessage || !this.#isDrained
  }

  /** A message if one has come, else undefined. Throws what libzmq answers besides. */
  take(): ReceivedMessage | undefined {
    const message = this.takeUntraced()
    if (channels.receive.hasSubscribers && message) this.#core.publish('receive', { message: [...message] })
    return message
  }

  /** {@link take} for what does not hand it to the program. */
  takeUntraced(): ReceivedMessage | undefined {
    if (!this.hasMessage && !this.#fill()) return undefined
    const message = this.#inbox[this.#next]
    this.#inbox[this.#next++] = HANDED_OUT
    return message
  }

  /** Adds what has come besides, up to `most` messages. What goes wrong the next call will tell, so that none is lost. */
  takeMore(messages: ReceivedMessage[], most: number): ReceivedMessage[] {
    while (messages.length < most && this.mayHaveMore && !this.#core.closed && this.#core.takeBudget()) {
      const message = this.#takeQuietly()
      if (message === undefined) break
      messages.push(message)
    }
    return messages
  }

  #takeQuietly(): ReceivedMessage | undefined {
    try {
      return this.take()
    } catch {
      return undefined
    }
  }

  /** A message in memory of the caller: its size; the message itself where that is not possible; undefined for none. */
  takeInto(target: Uint8Array): number | ReceivedMessage | undefined {
    if (this.hasMessage || this.#partial) return this.take()
    const result = this.#core.backend.receiveInto(this.#core.pointer, target, more)
    this.#core.markUsed(this)
    if (typeof result !== 'number') return this.#completeMessage(result)
    if (result < 0) return this.#throwUnlessEmpty(-result)
    this.#core.charge(result)
    if (channels.receive.hasSubscribers)
      this.#core.publish('receive', { message: [target.subarray(0, result)] })
    return result
  }

  /** The message that this frame begins. */
  #completeMessage(frame: Buffer): ReceivedMessage | undefined {
    if (more[0] === 0) {
      if (channels.receive.hasSubscribers) this.#core.publish('receive', { message: [frame] })
      return [frame]
    }
    this.#partial = [frame]
    return this.take()
  }

  /** Why nothing was received: undefined when there is nothing yet. */
  #throwUnlessEmpty(errno: number): undefined {
    const code = errnoName(errno)
    if (code === 'EAGAIN') return
    const failure = transferFailureOf(errno, 'zmq_msg_recv', this.#core.pointer)
    throw isOutOfTurn(failure) ? failure : this.#core.publishError(failure)
  }

  /** What a call answers that does not wait for its turn; the channel of errors has not been told of that yet. */
  publishRefusal(error: unknown): unknown {
    return isOutOfTurn(error) ? this.#core.publishError(error) : error
  }

  /**
   * Others receive from the socket, too, from now on: libzmq is not asked ahead any more, and the rest of a message that
   * was begun is taken.
   */
  share(): void {
    if (this.#shared) return
    this.#shared = true
    if (!this.#partial) return
    const ahead = this.#inbox.slice(this.#next)
    try {
      this.#fill()
    } finally {
      this.#inbox = [...ahead, ...this.#inbox]
    }
  }

  /** Drains what has come; false when nothing has. */
  #fill(): boolean {
    this.#inbox = []
    this.#next = 0
    while (this.#drain()) if (this.#inbox.length > 0) return true
    return false
  }

  /** Takes frames in; false when none have come. */
  #drain(): boolean {
    const frames = this.#frames
    if (frames.slab.length - frames.offset < SMALL_SIZE) this.#newSlab()
    // Left by a drain that threw, perhaps of another socket
    if (frames.large.length > 0) frames.large = []
    const count = this.#core.backend.drain(this.#core.pointer, frames, this.#shared ? 1 : this.prefetchLimit)
    this.#core.markUsed(this)
    if (count < 0) return this.#throwUnlessEmpty(-count) ?? false
    this.#assembleMessages(count)
    return true
  }

  /** Drops what was drained and is not wanted any more. */
  keep(isWanted: (message: ReceivedMessage) => boolean): void {
    this.complete()
    if (!this.hasMessage) return
    this.#inbox = this.#inbox.slice(this.#next).filter(isWanted)
    this.#next = 0
  }

  /** Takes in the rest of a message that has begun, without which no connection may end. */
  complete(): void {
    while (this.#partial !== null && this.#drain());
  }

  #newSlab(): void {
    this.#frames.slab = Buffer.allocUnsafeSlow(SLAB_SIZE)
    // Who gives the memory of one frame away would take that of others with it. Node's own small Buffers are the same
    markAsUntransferable?.(this.#frames.slab.buffer)
    this.#frames.offset = 0
  }

  #chargeLarge(): void {
    for (const frame of this.#frames.large) this.#core.charge(frame.length)
    this.#frames.large = []
    // Only when V8 itself allocates a buffer does it free young ones that are not used any more. Frames have libzmq's memory, so
    // without this all of the heap is marked for every 64 MiB: 1 GB in frames of 1 MiB then takes 1.4 s instead of 0.7
    void new ArrayBuffer(1)
  }

  /** Makes messages of `count` frames. */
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
        this.#inbox.push(message)
        message = null
      }
    }
    this.#partial = message
    const used = offset - this.#frames.offset
    this.#frames.offset = offset
    const hadSpace = count < sizes.length && slab.length - offset >= SMALL_SIZE && nextLarge === 0
    this.#isDrained = hadSpace && this.#inbox.length < (this.#shared ? 1 : this.prefetchLimit)
    if (nextLarge > 0) this.#chargeLarge()
    if (this.#frames === firstFrames) this.#useAllowance(used)
  }

  #useAllowance(bytes: number): void {
    this.#allowance -= bytes
    if (this.#allowance < 0) this.#frames = newFrames()
  }
}
