import { errnoName } from '../../common/errors.ts'
import { allocate, free, writeBytes } from '../binding/memory.ts'
import { DONTWAIT, SNDMORE } from '../generated/constants.ts'
import { C } from '../index.ts'
import { lastErrno } from '../library/errno.ts'
import { cast, MSG_T_SIZE, type Pointer } from '../types.ts'

/** A frame in libzmq's memory. */
type HeldFrame = Pointer<'zmq_msg_t'>

/** The maximum number of `zmq_msg_t` structures that are kept for reuse. */
const MAX_SPARE_FRAMES = 32

function newFrame(): HeldFrame {
  const frame = cast<'zmq_msg_t'>(allocate(MSG_T_SIZE))
  C.zmq_msg_init(frame)
  return frame
}

function destroyFrame(frame: HeldFrame): void {
  C.zmq_msg_close(frame)
  free(frame)
}

/**
 * The message that a proxy is forwarding. All its frames are received before the first frame is sent, so that
 * the source socket is never left with a partly read message while the destination is full.
 */
export class HeldMessage {
  readonly #frames: HeldFrame[] = [newFrame()]
  readonly #captureCopy = newFrame()
  /** The errno of the last send; 0 if the send succeeded, or failed with `EAGAIN`. */
  errno = 0
  /** The number of frames; 0 if no message is held. */
  frameCount = 0
  /** The total size of the frames in bytes. */
  size = 0

  /** Receives a message without waiting. On failure, returns false and leaves errno set. */
  receive(socket: Pointer): boolean {
    this.size = 0
    for (let index = 0; ; index++) {
      const frame = this.#frameAt(index)
      const size = C.zmq_msg_recv(frame, socket, DONTWAIT)
      if (size < 0) return false
      this.size += size
      if (C.zmq_msg_more(frame) !== 0) continue
      this.frameCount = index + 1
      return true
    }
  }

  /** Holds a copy of a message. If out of memory, returns false and leaves errno set. */
  copyFrom(message: readonly Uint8Array[]): boolean {
    this.size = 0
    for (const [index, bytes] of message.entries()) {
      const frame = this.#frameAt(index)
      C.zmq_msg_close(frame)
      if (C.zmq_msg_init_size(frame, bytes.length) !== 0) return false
      if (bytes.length > 0) writeBytes(C.zmq_msg_data(frame), bytes)
      this.size += bytes.length
    }
    this.frameCount = message.length
    return true
  }

  #frameAt(index: number): HeldFrame {
    if (index === this.#frames.length) this.#frames.push(newFrame())
    return this.#frames[index] as HeldFrame
  }

  /**
   * Sends the message to `to`, and a copy to `capture`. If `to` is full, keeps the message and returns
   * false. After any other failure, drops the message and sets {@link errno}.
   *
   * If a socket refuses the first frame, the rest of the message is skipped. If it refuses a later frame,
   * the rest must still be sent. Such a refusal occurs when the peer disconnects in mid-message. libzmq
   * then discards frames until it sees the end of a message, so stopping early would make it discard the
   * next message too.
   */
  send(to: Pointer, capture: Pointer | null): boolean {
    let copyTo = capture
    this.errno = 0
    for (let index = 0; index < this.frameCount; index++) {
      const frame = this.#frames[index] as HeldFrame
      const flags = index < this.frameCount - 1 ? DONTWAIT | SNDMORE : DONTWAIT
      if (copyTo) C.zmq_msg_copy(this.#captureCopy, frame)
      if (!this.#sendFrame(frame, to, flags) && index === 0) return this.errno !== 0 && this.#clear()
      if (copyTo && !this.#sendFrame(this.#captureCopy, copyTo, flags) && index === 0) copyTo = null
    }
    return this.#clear()
  }

  #sendFrame(frame: HeldFrame, socket: Pointer, flags: number): boolean {
    if (C.zmq_msg_send(frame, socket, flags) >= 0) return true
    const errno = lastErrno()
    if (errnoName(errno) !== 'EAGAIN') this.errno ||= errno
    return false
  }

  #clear(): true {
    this.frameCount = 0
    if (this.#frames.length > MAX_SPARE_FRAMES) this.#frames.splice(MAX_SPARE_FRAMES).forEach(destroyFrame)
    return true
  }

  destroy(): void {
    this.#frames.splice(0).forEach(destroyFrame)
    destroyFrame(this.#captureCopy)
  }
}
