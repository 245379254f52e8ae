import type { Pointer } from '../raw/types.ts'

/** Watches one descriptor: when it becomes readable while the watcher is started, `onReady` is called. */
export interface Watcher {
  /** Starts watching. */
  start: () => void
  /** Stops watching; the watcher can be started again. */
  stop: () => void
  /** Keeps the process alive while the watcher is started. A new watcher is unreferenced. */
  ref: () => void
  /** Lets the process exit while the watcher is started. */
  unref: () => void
  /** Stops watching permanently. */
  close: () => void
}

/** Frames that {@link IoBackend.drain} has received. */
export interface Frames {
  /** The buffer that holds the small frames. */
  slab: Buffer
  /** The offset of the first small frame in the slab. */
  offset: number
  /** One entry per frame: its size × 4, plus the flags {@link FRAME_LARGE} and {@link FRAME_MORE}. */
  sizes: Int32Array
  /** The large frames, in order. */
  large: Buffer[]
}

/** A flag in {@link Frames.sizes}: more frames of the same message follow. */
export const FRAME_MORE = 1
/** A flag in {@link Frames.sizes}: the frame is in `large`, not in the slab. */
export const FRAME_LARGE = 2
/**
 * The size of the largest frame that is stored in the slab. {@link IoBackend.drain} needs this much free
 * space in the slab. The value must match the limit in `native/io/receive.c`.
 */
export const MAX_SMALL_FRAME_SIZE = 4096

/**
 * The maximum number of connection properties that a drain appends to each message. It must match the limit in
 * `native/io/receive.c`.
 */
export const MAX_METADATA_FRAMES = 8

/**
 * Copies and sends one frame, by default with `ZMQ_DONTWAIT`. Returns undefined on success, otherwise errno.
 */
export type Send = (frame: Uint8Array | string, flags?: number) => number | undefined

/** The maximum number of frames for {@link SendParts}. It must match the limit in `native/io/send.c`. */
export const MAX_PARTS = 8

/**
 * Sends all frames of a message without waiting. Returns undefined on success, otherwise errno. The errno is
 * negated if the refused frame was neither the first nor the last.
 */
export type SendParts = (...frames: (Uint8Array | string)[]) => number | undefined

/**
 * Watches descriptors, and sends and receives frames. It is implemented by the addon, or with `poll(2)` and
 * the FFI.
 */
export interface IoBackend {
  readonly kind: 'addon' | 'poll'
  watch: (descriptor: number, onReady: () => void) => Watcher
  /** Lets other threads run. Returns false, without doing so, if the event loop is known to have events. */
  yieldCore: () => boolean
  /**
   * Receives up to `limit` available messages. Returns the number of frames, or -errno. It may stop in the
   * middle of a message; the next call continues. The values of the connection's `properties` are appended to
   * each message as frames.
   */
  drain: (socket: Pointer, into: Frames, limit: number, properties: readonly string[]) => number
  /**
   * Receives one frame. If it fits into `target` and is the last frame of its message, writes it there and
   * returns its size. Otherwise returns the frame as a Buffer, or -errno on failure. Sets `more[0]` to
   * {@link FRAME_MORE} or 0.
   */
  receiveInto: (socket: Pointer, target: Uint8Array, more: Int32Array) => number | Buffer
  /** Returns the send function of a socket. Do not call it after the socket is closed. */
  sender: (socket: Pointer) => Send
  /** Returns a function that sends whole messages, if that is faster than sending frame by frame. */
  partsSender?: ((socket: Pointer) => SendParts) | undefined
}
