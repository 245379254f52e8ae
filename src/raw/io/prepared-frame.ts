import { errnoName } from '../../common/errors.ts'
import { writeBytes } from '../binding/memory.ts'
import { native } from '../binding/native.ts'
import { lastErrno } from '../library/errno.ts'
import { MSG_T_SIZE, type Pointer } from '../types.ts'
import { type Label, setLabel } from './labelled-frames.ts'

/** A frame in libzmq's memory. A refused send leaves it intact, so that the next attempt copies nothing. */
export class PreparedFrame {
  readonly #message = new Uint8Array(new ArrayBuffer(MSG_T_SIZE))

  /** Copies a frame. The caller must close the result. Returns null if libzmq cannot create the frame. */
  static from(
    content: Uint8Array | string,
    label: { kind: Label; value: Uint8Array } | null,
  ): PreparedFrame | null {
    const bytes = typeof content === 'string' ? Buffer.from(content) : content
    const frame = new PreparedFrame()
    if (native.zmq_msg_init_size(frame.#message, bytes.length) !== 0) return null
    writeBytes(native.zmq_msg_data(frame.#message), bytes)
    if (label === null || setLabel(frame.#message, label.kind, label.value)) return frame
    frame.close()
    return null
  }

  /**
   * Sends the frame. Returns undefined on success, and errno on failure. A successful send empties the
   * frame.
   */
  send(socket: Pointer, flags: number): number | undefined {
    while (native.zmq_msg_send(this.#message, socket, flags) < 0) {
      const errno = lastErrno()
      if (errnoName(errno) !== 'EINTR') return errno
    }
    return undefined
  }

  close(): void {
    native.zmq_msg_close(this.#message)
  }
}
