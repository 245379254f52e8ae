import { errnoName } from '../../common/errors.ts'
import { failure, failureOf } from '../../guards/failure.ts'
import { allocate, free } from '../../raw/binding/memory.ts'
import { DONTWAIT, POLLOUT, SNDMORE } from '../../raw/generated/constants.ts'
import { C } from '../../raw/index.ts'
import { sendBytes } from '../../raw/io/messages.ts'
import { lastErrno } from '../../raw/library/errno.ts'
import { cast, MSG_T_SIZE, type Pointer } from '../../raw/types.ts'
import type { Internals } from '../base/socket.ts'
import type { Core } from '../io/core.ts'
import type { ReceivedMessage } from '../io/inbox.ts'
import type { Receiver } from '../io/receiver.ts'

/** The traffic through a proxy in one direction. */
export interface Traffic {
  /** The number of messages. A multipart message counts once. */
  messages: number
  /** The total size of their frames in bytes. */
  bytes: number
}

type Message = Pointer<'zmq_msg_t'>

function newMessage(): Message {
  const message = cast<'zmq_msg_t'>(allocate(MSG_T_SIZE))
  C.zmq_msg_init(message)
  return message
}

/** Receives a frame. Returns its size, or -1 if none is available. */
function receive(message: Message, from: Core): number {
  const size = C.zmq_msg_recv(message, from.pointer, DONTWAIT)
  if (size >= 0) return size
  const errno = lastErrno()
  const code = errnoName(errno)
  // ENOTSUP: this socket type never receives. EFSM: the socket has to send first
  if (code === 'EAGAIN' || code === 'EFSM' || code === 'ENOTSUP') return -1
  throw failureOf(errno, 'zmq_msg_recv')
}

/** Sends a frame. Returns false if sending would block. */
function send(message: Message, to: Core, flags: number): boolean {
  if (C.zmq_msg_send(message, to.pointer, flags) >= 0) return true
  const errno = lastErrno()
  if (errnoName(errno) === 'EAGAIN') return false
  throw failureOf(errno, 'zmq_msg_send')
}

/**
 * Returns the messages that the socket has already read ahead from libzmq, and stops it from reading ahead
 * any further.
 */
function takePrefetched(receiver: Receiver): ReceivedMessage[] {
  const ahead: ReceivedMessage[] = []
  receiver.prefetchLimit = 1
  try {
    // Take at least once, because a message may be partly received. With the limit of 1, completing that
    // message reads no further one
    do {
      const next = receiver.takeUntraced()
      if (next) ahead.push(next)
    } while (receiver.hasMessage)
  } catch {
    // This socket type never receives, or the socket has to send first
  }
  return ahead
}

/** One direction of a proxy. Frames are forwarded inside libzmq: JavaScript neither sees nor copies them. */
export class Forwarder {
  readonly traffic: Traffic = { messages: 0, bytes: 0 }
  readonly #from: Core
  readonly #to: Core
  readonly #capture: Core | null
  /** Messages that the socket had read ahead before the proxy started. */
  readonly #prefetched: ReceivedMessage[]
  /** The frame being forwarded. */
  readonly #message = newMessage()
  readonly #captureCopy = newMessage()
  /** The size of the frame that was received but could not be sent yet; -1 if there is no such frame. */
  #pendingSize = -1

  constructor(from: Internals, to: Internals, capture: Internals | null) {
    this.#from = from.core
    this.#to = to.core
    this.#capture = capture?.core ?? null
    this.#prefetched = takePrefetched(from.receiver)
  }

  /** Frees the forwarder's native memory. */
  destroy(): void {
    for (const message of [this.#message, this.#captureCopy]) {
      C.zmq_msg_close(message)
      free(message)
    }
  }

  /** Whether messages were received from libzmq but not yet forwarded. */
  get hasPending(): boolean {
    return this.#prefetched.length > 0 || this.#pendingSize >= 0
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
      this.#from.takeBudget()
      moved = true
    }
    return moved
  }

  get #canCapture(): boolean {
    return !this.#capture || (this.#capture.events() & POLLOUT) !== 0
  }

  #forwardOne(): boolean {
    const size = this.#prefetched.length > 0 ? this.#sendPrefetched() : this.#forwardFrames()
    if (size < 0) return false
    this.traffic.messages++
    this.traffic.bytes += size
    return true
  }

  /**
   * Forwards one message, and returns its size, or -1 if none was forwarded. If sending would block, the
   * first frame stays in `#message` for the next attempt. Checking beforehand whether the socket is writable
   * would cost more than forwarding.
   */
  #forwardFrames(): number {
    let size = this.#pendingSize >= 0 ? this.#pendingSize : receive(this.#message, this.#from)
    this.#pendingSize = -1
    if (size < 0) return size
    let more = C.zmq_msg_more(this.#message) !== 0
    if (!this.#sendAndCapture(more)) {
      this.#pendingSize = size
      return -1
    }
    while (more) {
      size += receive(this.#message, this.#from)
      more = C.zmq_msg_more(this.#message) !== 0
      this.#sendAndCapture(more)
    }
    return size
  }

  /**
   * Sends a frame, and a copy to the capture socket. Returns false if sending would block, which can happen
   * only for the first frame of a message.
   */
  #sendAndCapture(more: boolean): boolean {
    const flags = more ? DONTWAIT | SNDMORE : DONTWAIT
    if (this.#capture) C.zmq_msg_copy(this.#captureCopy, this.#message)
    if (!send(this.#message, this.#to, flags)) return false
    if (this.#capture) send(this.#captureCopy, this.#capture, flags)
    return true
  }

  #sendPrefetched(): number {
    const [frames] = this.#prefetched
    if (!frames || !(this.#to.events() & POLLOUT)) return -1
    this.#prefetched.shift()
    for (const to of this.#capture ? [this.#capture, this.#to] : [this.#to])
      frames.forEach((frame, index) => {
        const flags = index < frames.length - 1 ? DONTWAIT | SNDMORE : DONTWAIT
        if (sendBytes(to.pointer, frame, frame.length, flags) === -1) throw failure('zmq_send')
      })
    return frames.reduce((sum, frame) => sum + frame.length, 0)
  }
}
