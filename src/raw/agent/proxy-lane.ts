import { POLLOUT } from '../generated/constants.ts'
import { eventsOf } from '../io/socket-state.ts'
import type { Pointer } from '../types.ts'
import { HeldMessage } from './held-message.ts'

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
  readonly #onDrop: (errno: number) => void

  /** @param onDrop - Called if a send has failed. The dropped message still counts in `messages` and `bytes`. */
  constructor(onDrop: (errno: number) => void) {
    this.#onDrop = onDrop
  }

  /** Whether a received message is still waiting to be sent. */
  get hasPending(): boolean {
    return this.#message.frameCount > 0
  }

  /** Frees the lane's message buffers. */
  destroy(): void {
    this.#message.destroy()
  }

  /**
   * Forwards messages until either socket would block, at most {@link MAX_BATCH_MESSAGES}. Returns whether it
   * forwarded any.
   */
  forward(from: Pointer, to: Pointer, capture: Pointer | null): boolean {
    for (let moved = 0; moved < MAX_BATCH_MESSAGES; moved++) {
      if (capture && !(eventsOf(capture) & POLLOUT)) return moved > 0
      if (!(this.hasPending || this.#message.receive(from)) || !this.#message.send(to, capture))
        return moved > 0
      if (this.#message.errno !== 0) this.#onDrop(this.#message.errno)
      this.messages++
      this.bytes += this.#message.size
    }
    return true
  }
}
