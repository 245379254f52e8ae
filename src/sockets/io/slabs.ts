// Manages the buffers that hold received frames.

import * as threads from 'node:worker_threads'
import type { Frames } from '../../event-loop/index.ts'
import { MAX_PREFETCH } from './read-ahead.ts'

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
 * Returns a slab's memory in the form that {@link sliceOf} takes. Call it only once per slab, because reading
 * `slab.buffer` takes 15 ns.
 */
const memoryOf = hasFastBuffer
  ? (slab: Buffer): ArrayBufferLike => slab.buffer
  : (slab: Buffer): Buffer => slab

/**
 * Returns a Buffer that views part of a slab. On Node.js, it skips the argument checks of `subarray`, and so
 * takes 20 ns instead of 55 ns.
 */
export const sliceOf: (memory: ArrayBufferLike | Buffer, offset: number, size: number) => Buffer =
  hasFastBuffer
    ? (memory, offset, size) => new FastBuffer(memory as ArrayBufferLike, offset, size)
    : (slab, offset, size) => (slab as Buffer).subarray(offset, offset + size)

/**
 * Native receive calls write their results to these two arrays. All sockets of a thread can share the arrays,
 * because the results are read directly after each call.
 */
const frameSizes = new Int32Array(MAX_PREFETCH * 2)
export const moreFlag: Int32Array = new Int32Array(1)

/**
 * The slab that a thread's sockets share, so that thousands of quiet sockets do not need a slab each.
 * After `SHARED_SLAB_ALLOWANCE` bytes, a socket switches to its own slabs. Without that limit, a busy
 * socket would fill one shared slab after another, and a single retained frame from a quiet socket could
 * keep each of them in memory.
 */
export const sharedSlab: SlabFrames = newFrames()
/** How many bytes of {@link sharedSlab} one socket may use. */
export const SHARED_SLAB_ALLOWANCE = 4096

interface SlabFrames extends Frames {
  /** The result of {@link memoryOf} for the slab. */
  memory: ArrayBufferLike | Buffer
}

/** Returns new receive buffers. Their slab has size 0 until {@link renewSlab} is called. */
export function newFrames(): SlabFrames {
  const slab = Buffer.alloc(0)
  return { slab, memory: memoryOf(slab), offset: 0, sizes: frameSizes, large: [] }
}

/** Replaces a slab that is nearly full. */
export function renewSlab(frames: SlabFrames): void {
  frames.slab = Buffer.allocUnsafeSlow(SLAB_SIZE)
  // Forbid transferring the slab to another thread, because that would detach all frames that share it.
  // Node protects its Buffer pool in the same way
  markAsUntransferable?.(frames.slab.buffer)
  frames.memory = memoryOf(frames.slab)
  frames.offset = 0
}
