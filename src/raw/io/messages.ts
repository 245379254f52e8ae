import { constants } from 'node:buffer'
import { isMainThread } from 'node:worker_threads'
import { sizeOf } from '../../common/arguments.ts'
import { CzmqError } from '../../common/errors.ts'
import type { Callable } from '../binding/declaration.ts'
import { copyBytes } from '../binding/memory.ts'
import { RCVTIMEO, SNDTIMEO } from '../generated/constants.ts'
import { lastErrno } from '../library/errno.ts'
import { koffi } from '../library/koffi.ts'
import { library } from '../library/library.ts'
import { MSG_T_SIZE, type Pointer } from '../types.ts'
import { bindInterruptible, callInterruptibly, interruptible, isInterruptible } from './interruptible.ts'
import { bindReceive } from './receive.ts'

/**
 * Sends and receives single frames through koffi. `zstr_recv` cuts a string at its first NUL; these functions
 * use the frame's size instead. `benchmark/` compares their cost with C.
 */

/** A message above this size is freed immediately, instead of at the next receive. */
const MAX_RETAINED_SIZE = 1 << 16

interface BoundFunctions {
  send: Callable
  sendText: Callable
  /**
   * `zstr_send`. It is null in threads that must split a wait into short calls (see interruptible.ts),
   * because `zstr_send` has no non-blocking form.
   */
  sendString: Callable | null
  receive: Callable
  data: Callable
  more: Callable
  close: Callable
  initialise: Callable
}

/**
 * One `zmq_msg_t` per thread is enough, because no other JavaScript runs between receiving a frame and
 * copying it.
 */
const message = Buffer.alloc(MSG_T_SIZE)
let boundFunctions: BoundFunctions | undefined
/** The "more" flag of the last frame, if that frame was already freed. */
let savedMoreFlag: boolean | null = null

function getFunctions(): BoundFunctions {
  if (boundFunctions) return boundFunctions

  const { handle } = library()
  boundFunctions = {
    send: interruptible(
      handle.func('int zmq_send(void * s, void * buf, size_t len, int flags)'),
      0,
      SNDTIMEO,
    ),
    sendText: interruptible(handle.func('zmq_send', 'int', ['void *', 'str', 'size_t', 'int']), 0, SNDTIMEO),
    sendString: isInterruptible ? handle.func('int zstr_send(void *, const char *)') : null,
    receive: interruptible(bindReceive(), 1, RCVTIMEO),
    data: handle.func('void * zmq_msg_data(void * msg)'),
    more: handle.func('int zmq_msg_more(void * msg)'),
    close: handle.func('int zmq_msg_close(void * msg)'),
    initialise: handle.func('int zmq_msg_init(void * msg)'),
  }

  boundFunctions.initialise(message)
  if (!isMainThread) bindInterruptible()
  return boundFunctions
}

/** Binds the C functions of this module in advance. */
export function bindMessages(): void {
  getFunctions()
}

/** Sends a string as one frame. Returns -1 on failure. `text` must not contain NUL. */
export function sendText(socket: Pointer, text: string, flags: number): number {
  const { sendText, sendString } = getFunctions()
  if (flags === 0 && sendString) return callInterruptibly(() => sendString(socket, text), socket, SNDTIMEO)
  return sendText(socket, text, Buffer.byteLength(text), flags)
}

/** Sends `size` bytes as one frame. Returns -1 on failure. */
export function sendBytes(socket: Pointer, data: Uint8Array, size: number, flags: number): number {
  return getFunctions().send(socket, data, size, flags)
}

/** Sends a string or bytes as one frame. Returns undefined on success, or errno. */
export function sendFrame(socket: Pointer, frame: Uint8Array | string, flags: number): number | undefined {
  const result =
    typeof frame === 'string'
      ? sendText(socket, frame, flags)
      : sendBytes(socket, frame, sizeOf(frame), flags)
  return result < 0 ? lastErrno() : undefined
}

/**
 * Receives one frame as a string. Returns null on failure.
 *
 * @throws {@link CzmqError} `EMSGSIZE` if the frame is too long for a string; the error's `frames` contains
 *   it.
 */
export function receiveText(socket: Pointer, flags: number): string | null {
  const { receive, data } = getFunctions()
  const size = receive(message, socket, flags) as number
  if (size < 0) return null
  savedMoreFlag = null
  if (size === 0) return ''
  if (size > constants.MAX_STRING_LENGTH) throw frameTooLongError(copyBytes(data(message), size))
  const text = koffi.decode.string(data(message), size) as string
  if (size > MAX_RETAINED_SIZE) freeLastFrame()
  return text
}

/** Creates the error for a frame that is too long for a string. */
export function frameTooLongError(frame: Buffer): CzmqError {
  return new CzmqError('EMSGSIZE', `A frame of ${frame.length} bytes does not fit into a string`, {
    frames: [frame],
  })
}

/** Receives one frame, and returns a copy of it, or null on failure. */
export function receiveBytes(socket: Pointer, flags: number): Buffer | null {
  const { receive, data } = getFunctions()
  const size = receive(message, socket, flags) as number
  if (size < 0) return null
  savedMoreFlag = null
  const copy = size === 0 ? Buffer.alloc(0) : copyBytes(data(message), size)
  if (size > MAX_RETAINED_SIZE) freeLastFrame()
  return copy
}

/** Whether the last received frame is followed by more frames of the same message. */
export function hasMoreFrames(): boolean {
  return savedMoreFlag ?? getFunctions().more(message) !== 0
}

/** Frees the last received frame, and keeps its "more" flag. */
function freeLastFrame(): void {
  const { close, initialise, more } = getFunctions()
  savedMoreFlag = more(message) !== 0
  close(message)
  initialise(message)
}
