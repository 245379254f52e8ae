import { errnoName } from '../../common/errors.ts'
import { POLLOUT } from '../generated/constants.ts'
import { C } from '../index.ts'
import { eventsOf } from '../io/socket-state.ts'
import { lastErrno } from '../library/errno.ts'
import type { Pointer } from '../types.ts'
import { destroyFrame, type HeldFrame, HeldMessage, newFrame } from './held-message.ts'

/**
 * The maximum number of messages to forward in a row. After that, the proxy serves the other direction and
 * its commands.
 */
const MAX_BATCH_MESSAGES = 256

/** One direction of a proxy. Frames are forwarded inside libzmq: JavaScript neither sees nor copies them. */
export class ProxyLane {
  messages = 0
  bytes = 0
  readonly #message = new HeldMessage()
  readonly #captureCopy = newFrame()

  /** Whether a received message is still waiting to be sent. */
  get hasPending(): boolean {
    return this.#message.frameCount > 0
  }

  /** Frees the lane's message buffers. */
  destroy(): void {
    this.#message.destroy()
    destroyFrame(this.#captureCopy)
  }

  /**
   * Forwards messages until either socket would block, at most {@link MAX_BATCH_MESSAGES}. Returns whether it
   * forwarded any.
   */
  forward(from: Pointer, to: Pointer, capture: Pointer | null): boolean {
    const send = (frame: HeldFrame, flags: number): boolean =>
      this.#sendAndCapture(frame, flags, { to, capture })
    for (let moved = 0; moved < MAX_BATCH_MESSAGES; moved++) {
      if (capture && !(eventsOf(capture) & POLLOUT)) return moved > 0
      if (!(this.hasPending || this.#message.receive(from)) || !this.#message.sendWith(send)) return moved > 0
      this.messages++
      this.bytes += this.#message.size
    }
    return true
  }

  /**
   * Sends a frame, and a copy to the capture socket. Returns false if sending would block. After any other
   * error, the frame is dropped.
   */
  #sendAndCapture(
    frame: HeldFrame,
    flags: number,
    { to, capture }: { to: Pointer; capture: Pointer | null },
  ): boolean {
    if (capture) C.zmq_msg_copy(this.#captureCopy, frame)
    if (C.zmq_msg_send(frame, to, flags) < 0) return errnoName(lastErrno()) !== 'EAGAIN'
    if (capture) C.zmq_msg_send(this.#captureCopy, capture, flags)
    return true
  }
}
