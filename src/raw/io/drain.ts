import { sizeOf } from '../../common/arguments.ts'
import type { Callable } from '../binding/declaration.ts'
import { retryOnEintr } from '../binding/eintr.ts'
import { bindLazily, fromLibc } from '../binding/lazy.ts'
import { lastErrno } from '../library/errno.ts'
import type { LibraryHandle } from '../library/koffi.ts'
import { MSG_T_SIZE, type Pointer } from '../types.ts'
import { bindReceive } from './receive.ts'

/**
 * The buffers into which {@link drainFrames} receives a batch of frames, in the same layout as the addon
 * uses. Small frames are copied into `slab`, starting at `offset`, and each large frame is added to `large`.
 * `sizes` has one entry per frame: its size in the slab shifted left by two bits, plus the `FRAME_…` flags.
 */
export interface FrameBuffers {
  slab: Buffer
  offset: number
  sizes: Int32Array
  large: Buffer[]
}

const DONTWAIT = 1
const FRAME_MORE = 1
const FRAME_LARGE = 2
const MAX_SMALL_FRAME_SIZE = 4096
/** A batch ends after this many bytes of large frames, like `MAX_DRAIN_BYTES` in `native/io/receive.c`. */
const MAX_LARGE_BYTES_PER_DRAIN = 1 << 20

/** A message above this size is freed immediately, instead of at the next receive. */
const MAX_RETAINED_SIZE = 1 << 16

const message = Buffer.alloc(MSG_T_SIZE)

const getFunctions = bindLazily({
  receive: () => retryOnEintr(bindReceive()),
  data: 'void *zmq_msg_data(void *)',
  more: 'int zmq_msg_more(void *)',
  property: 'void *zmq_msg_gets(void *, const char *)',
  length: fromLibc('size_t strlen(void *)'),
  close: 'int zmq_msg_close(void *)',
  initialise: bindInitialise,
  copy: fromLibc('void *memcpy(void *, void *, size_t)'),
})

/** Binds `zmq_msg_init`, and prepares the message for the first receive. */
function bindInitialise(source: LibraryHandle): Callable {
  const initialise = source.func('int zmq_msg_init(void *)')
  initialise(message)
  return initialise
}

/** Binds the C functions of this module in advance. */
export function bindDrain(): void {
  getFunctions()
}

/**
 * Receives up to `maxMessages` queued messages without blocking. This is the koffi version of the addon's
 * `drain`. Returns the number of frames, or -errno.
 *
 * @param properties - The connection properties whose values are appended to each message as frames.
 */
export function drainFrames(
  socket: Pointer,
  into: FrameBuffers,
  maxMessages: number,
  properties: readonly string[] = [],
): number {
  const { receive, more, property, length, copy } = getFunctions()
  const { slab, sizes } = into
  let frames = 0
  let messages = 0
  let large = 0
  let { offset } = into
  const fits = () => frames + properties.length < sizes.length && slab.length - offset >= MAX_SMALL_FRAME_SIZE

  const appendValue = (name: string, index: number): void => {
    const value = property(message, name) as Pointer | null
    const size = value ? Number(length(value)) : 0
    const follows = index + 1 < properties.length ? FRAME_MORE : 0
    const isSmall = size <= slab.length - offset
    const frame = isSmall ? slab.subarray(offset, offset + size) : Buffer.allocUnsafeSlow(size)
    if (size > 0) copy(frame, value, size)
    sizes[frames++] = (isSmall ? size << 2 : FRAME_LARGE) | follows
    if (isSmall) offset += (size + 7) & ~7
    else into.large.push(frame)
  }

  while (messages < maxMessages && large < MAX_LARGE_BYTES_PER_DRAIN && fits()) {
    const size = receive(message, socket, DONTWAIT) as number
    if (size < 0) return frames || -lastErrno()
    const isLast = !more(message)
    if (size > MAX_SMALL_FRAME_SIZE) large += copyLargeFrame(into, size)
    else copySmallFrame(slab, offset, size)

    const follows = isLast && properties.length === 0 ? 0 : FRAME_MORE
    sizes[frames++] = (size > MAX_SMALL_FRAME_SIZE ? FRAME_LARGE : size << 2) | follows
    if (size <= MAX_SMALL_FRAME_SIZE) offset += (size + 7) & ~7

    if (isLast) properties.forEach(appendValue)
    if (isLast) messages++
    freeIfLarge(size)
  }
  return frames
}

function copySmallFrame(slab: Buffer, offset: number, size: number): void {
  const { copy, data } = getFunctions()
  if (size > 0) copy(slab.subarray(offset, offset + size), data(message), size)
}

function copyLargeFrame(into: FrameBuffers, size: number): number {
  const { copy, data } = getFunctions()
  const buffer = Buffer.allocUnsafeSlow(size)
  copy(buffer, data(message), size)
  into.large.push(buffer)
  return size
}

function freeIfLarge(size: number): void {
  if (size <= MAX_RETAINED_SIZE) return
  const { close, initialise } = getFunctions()
  close(message)
  initialise(message)
}

/**
 * Implements the addon's `receiveInto` with koffi. Receives a frame into `room` if it fits and ends its
 * message; otherwise into a new buffer.
 */
export function receiveInto(socket: Pointer, destination: Uint8Array, more: Int32Array): number | Buffer {
  const { receive, more: follows, copy, data } = getFunctions()
  const size = receive(message, socket, DONTWAIT) as number
  if (size < 0) return -lastErrno()
  more[0] = follows(message) ? FRAME_MORE : 0
  const fits = size <= sizeOf(destination) && more[0] === 0
  const target = fits ? destination : Buffer.allocUnsafeSlow(size)
  if (size > 0) copy(target, data(message), size)
  freeIfLarge(size)
  return fits ? size : (target as Buffer)
}
