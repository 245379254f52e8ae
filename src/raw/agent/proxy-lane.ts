import { errnoName } from '../../common/errors.ts'
import { allocate, free } from '../binding/memory.ts'
import { DONTWAIT, POLLOUT, SNDMORE } from '../generated/constants.ts'
import { C } from '../index.ts'
import { eventsOf } from '../io/socket-state.ts'
import { lastErrno } from '../library/errno.ts'
import { cast, MSG_T_SIZE, type Pointer } from '../types.ts'

/**
 * The maximum number of messages to forward in a row. After that, the proxy serves the other direction and
 * its commands.
 */
const MAX_BATCH_MESSAGES = 256

/** One direction of a proxy. Frames are forwarded inside libzmq: JavaScript neither sees nor copies them. */
export class ProxyLane {
  messages = 0
  bytes = 0
  readonly #frame = newMessage()
  readonly #captureCopy = newMessage()
  /** The size of the frame that was received but could not be sent yet; -1 if there is no such frame. */
  #pendingSize = -1

  /** Whether a received frame is still waiting to be sent. */
  get hasPendingFrame(): boolean {
    return this.#pendingSize >= 0
  }

  /** Frees the lane's message buffers. */
  destroy(): void {
    for (const each of [this.#frame, this.#captureCopy]) {
      C.zmq_msg_close(each)
      free(each)
    }
  }

  /**
   * Forwards messages until either socket would block, at most {@link MAX_BATCH_MESSAGES}. Returns whether it
   * forwarded any.
   */
  forward(from: Pointer, to: Pointer, capture: Pointer | null): boolean {
    for (let moved = 0; moved < MAX_BATCH_MESSAGES; moved++)
      if (!this.#forwardOne(from, to, capture)) return moved > 0
    return true
  }

  #forwardOne(from: Pointer, to: Pointer, capture: Pointer | null): boolean {
    if (capture && !(eventsOf(capture) & POLLOUT)) return false
    let size = this.#pendingSize >= 0 ? this.#pendingSize : this.#receive(from)
    this.#pendingSize = -1
    if (size < 0) return false
    let more = C.zmq_msg_more(this.#frame) !== 0
    if (!this.#sendAndCapture(to, capture, more)) {
      this.#pendingSize = size
      return false
    }
    while (more) {
      size += Math.max(0, this.#receive(from))
      more = C.zmq_msg_more(this.#frame) !== 0
      this.#sendAndCapture(to, capture, more)
    }
    this.messages++
    this.bytes += size
    return true
  }

  /**
   * Receives a frame and returns its size; -1 if no frame is available or this socket type cannot receive.
   */
  #receive(from: Pointer): number {
    return C.zmq_msg_recv(this.#frame, from, DONTWAIT)
  }

  /**
   * Sends a frame, and a copy to the capture socket. Returns false if sending would block. After any other
   * error, the frame is dropped.
   */
  #sendAndCapture(to: Pointer, capture: Pointer | null, more: boolean): boolean {
    const flags = more ? DONTWAIT | SNDMORE : DONTWAIT
    if (capture) C.zmq_msg_copy(this.#captureCopy, this.#frame)
    if (C.zmq_msg_send(this.#frame, to, flags) < 0) return errnoName(lastErrno()) !== 'EAGAIN'
    if (capture) C.zmq_msg_send(this.#captureCopy, capture, flags)
    return true
  }
}

function newMessage(): Pointer<'zmq_msg_t'> {
  const message = cast<'zmq_msg_t'>(allocate(MSG_T_SIZE))
  C.zmq_msg_init(message)
  return message
}
