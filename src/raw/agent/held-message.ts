import { allocate, free, writeBytes } from '../binding/memory.ts'
import { DONTWAIT, SNDMORE } from '../generated/constants.ts'
import { C } from '../index.ts'
import { cast, MSG_T_SIZE, type Pointer } from '../types.ts'

/** A frame in libzmq's memory. */
export type HeldFrame = Pointer<'zmq_msg_t'>

/** The number of `zmq_msg_t` that are kept for the next message. */
const MAX_SPARE_FRAMES = 32

export function newFrame(): HeldFrame {
  const frame = cast<'zmq_msg_t'>(allocate(MSG_T_SIZE))
  C.zmq_msg_init(frame)
  return frame
}

export function destroyFrame(frame: HeldFrame): void {
  C.zmq_msg_close(frame)
  free(frame)
}

/**
 * The message that a proxy is forwarding. It is received whole before its first frame is sent, because
 * sending may have to wait, and libzmq must not wait in the middle of a message.
 */
export class HeldMessage {
  readonly #frames: HeldFrame[] = [newFrame()]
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
   * Passes each frame to `send`, which returns false if it would block. If the first frame would block, keeps
   * the message and returns false. A later frame is refused only if libzmq drops the whole message.
   */
  sendWith(send: (frame: HeldFrame, flags: number) => boolean): boolean {
    const last = this.frameCount - 1
    for (let index = 0; index <= last; index++) {
      const isSent = send(this.#frames[index] as HeldFrame, index < last ? DONTWAIT | SNDMORE : DONTWAIT)
      if (!isSent && index === 0) return false
    }
    this.frameCount = 0
    if (this.#frames.length > MAX_SPARE_FRAMES) this.#frames.splice(MAX_SPARE_FRAMES).forEach(destroyFrame)
    return true
  }

  destroy(): void {
    this.#frames.splice(0).forEach(destroyFrame)
  }
}
