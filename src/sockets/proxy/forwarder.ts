import { errnoName } from '../../common/errors.ts'
import { failure, failureOf } from '../../guards/failure.ts'
import { HeldMessage } from '../../raw/agent/held-message.ts'
import { POLLOUT } from '../../raw/generated/constants.ts'
import { lastErrno } from '../../raw/library/errno.ts'
import type { Internals } from '../base/socket.ts'
import type { Core } from '../io/core.ts'
import type { Receiver } from '../io/receiver.ts'

/** The traffic through a proxy in one direction. */
export interface Traffic {
  /** The number of messages. A multipart message counts once. */
  messages: number
  /** The total size of their frames in bytes. */
  bytes: number
}

/** One direction of a proxy. Frames are forwarded inside libzmq: JavaScript neither sees nor copies them. */
export class Forwarder {
  readonly traffic: Traffic = { messages: 0, bytes: 0 }
  readonly #from: Core
  readonly #to: Core
  readonly #capture: Core | null
  /** Holds the messages that the socket has read ahead, which are forwarded first. */
  readonly #receiver: Receiver
  readonly #message = new HeldMessage()

  constructor(from: Internals, to: Internals, capture: Internals | null) {
    this.#from = from.core
    this.#to = to.core
    this.#capture = capture?.core ?? null
    this.#receiver = from.receiver
    this.#receiver.readAhead.restrict('proxy')
  }

  /** Frees the forwarder's native memory. */
  destroy(): void {
    this.#message.destroy()
  }

  /** Whether messages were received from libzmq but not yet forwarded. */
  get hasPending(): boolean {
    return this.#message.frameCount > 0 || this.#receiver.hasMessage
  }

  /** Whether more messages may be forwarded in this event loop iteration. */
  get hasBudget(): boolean {
    return this.#from.hasBudget
  }

  /**
   * Forwards messages until a socket would block or the budget is used up. Returns whether it forwarded any.
   */
  forward(): boolean {
    let moved = false
    while (this.hasBudget && this.#canCapture && this.#forwardOne()) {
      this.#from.budget.take()
      moved = true
    }
    return moved
  }

  get #canCapture(): boolean {
    return !this.#capture || (this.#capture.events() & POLLOUT) !== 0
  }

  /**
   * Forwards one message, and returns whether it did. If sending would block, the message is held for the
   * next attempt. Checking beforehand whether the socket is writable would cost more than forwarding.
   */
  #forwardOne(): boolean {
    const message = this.#message
    if (message.frameCount === 0 && !this.#receiver.takeWith(this.#copy, this.#receive)) return false
    if (!message.send(this.#to.pointer, this.#capture?.pointer ?? null)) return false
    if (message.errno !== 0) throw failureOf(message.errno, 'zmq_msg_send')
    this.traffic.messages++
    this.traffic.bytes += message.size
    return true
  }

  readonly #copy = (frames: Uint8Array[]): true => {
    if (!this.#message.copyFrom(frames)) throw failure('zmq_msg_init_size')
    return true
  }

  /**
   * Receives the next message into `#message` and returns true. Returns undefined if no message is available.
   */
  readonly #receive = (): true | undefined => {
    if (this.#message.receive(this.#from.pointer)) return true
    const errno = lastErrno()
    const code = errnoName(errno)
    // ENOTSUP: this socket type never receives. EFSM: the socket has to send first
    if (code === 'EAGAIN' || code === 'EFSM' || code === 'ENOTSUP') return undefined
    throw failureOf(errno, 'zmq_msg_recv')
  }
}
