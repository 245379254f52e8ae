import { constants as system } from 'node:os'
import { allocate, copyBytes, free } from '../binding/memory.ts'
import { native } from '../binding/native.ts'
import * as zmq from '../generated/constants.ts'
import { callInSlices, wouldBlock } from '../io/interruptible.ts'
import { poll } from '../io/poll.ts'
import { eventsOf, typeOf } from '../io/socket-state.ts'
import { preserveErrno, setErrno } from '../library/errno.ts'
import { MSG_T_SIZE, type Pointer, type PollItem } from '../types.ts'
import { waitIgnoringEarlierSignals } from './timeouts.ts'

/**
 * Implements `zmq_proxy` and `zmq_proxy_steerable` for threads that must split each wait into short calls,
 * called time slices (see io/interruptible.ts). libzmq's own proxy cannot be stopped from outside, so a
 * worker that ran it could not be terminated.
 */

/** The maximum number of messages that are forwarded in one direction before the other gets its turn. */
const MAX_BURST_MESSAGES = 1000

/** The frontend or the backend, with the counters that `STATISTICS` reports. */
interface Side extends PollItem {
  socket: Pointer
  received: Counter
  sent: Counter
}

interface Counter {
  messages: number
  bytes: number
}

type Message = Pointer<'zmq_msg_t'>

/**
 * Forwards messages until the command `TERMINATE`, and then returns 0. After a failure, returns -1 and sets
 * errno.
 */
export function proxyInSlices(
  frontend: Pointer,
  backend: Pointer,
  capture: Pointer | null = null,
  control: Pointer | null = null,
): number {
  const proxy = new SlicedProxy(frontend, backend, capture, control)
  try {
    return proxy.run()
  } finally {
    preserveErrno(() => proxy.destroy())
  }
}

/** A proxy that waits in time slices. Its boolean methods return false on failure. */
class SlicedProxy {
  readonly #front: Side
  readonly #back: Side
  readonly #capture: Pointer | null
  readonly #control: PollItem | null
  readonly #frame = createMessage()
  readonly #copy = createMessage()
  #state: 'active' | 'paused' | 'terminated' = 'active'

  constructor(frontend: Pointer, backend: Pointer, capture: Pointer | null, control: Pointer | null) {
    this.#front = createSide(frontend)
    this.#back = createSide(backend)
    this.#capture = capture
    this.#control = control && { socket: control, fd: 0, events: zmq.POLLIN, revents: 0 }
  }

  run(): number {
    while (this.#state !== 'terminated') if (!this.#wait() || !this.#work()) return -1
    return 0
  }

  destroy(): void {
    for (const each of [this.#frame, this.#copy]) {
      native.zmq_msg_close(each)
      free(each)
    }
  }

  /** Waits until a message can be forwarded, a full socket becomes writable, or a command arrives. */
  #wait(): boolean {
    const front = this.#front
    const back = this.#back
    const isSingle = front.socket === back.socket
    const isBackWritable = isSingle || isWritable(back.socket)
    const isFrontWritable = !isSingle && isWritable(front.socket)
    front.events = (isBackWritable ? zmq.POLLIN : 0) | (isFrontWritable || isSingle ? 0 : zmq.POLLOUT)
    back.events = (isFrontWritable ? zmq.POLLIN : 0) | (isBackWritable ? 0 : zmq.POLLOUT)
    front.revents = 0
    back.revents = 0
    const items: PollItem[] = this.#state === 'paused' ? [] : isSingle ? [front] : [front, back]
    if (this.#control) items.push(this.#control)
    const wait = (slice: number) => poll(items, slice)
    return waitIgnoringEarlierSignals(-1, wait, (count) => count === 0) > 0
  }

  #work(): boolean {
    const front = this.#front
    const back = this.#back
    if (this.#control?.revents && !this.#handleCommand(this.#control.socket as Pointer)) return false
    if (this.#state !== 'active') return true
    if (front.revents & zmq.POLLIN && !this.#forward(front, back)) return false
    return (back.revents & zmq.POLLIN) === 0 || this.#forward(back, front)
  }

  #forward(from: Side, to: Side): boolean {
    for (let count = 0; count < MAX_BURST_MESSAGES; count++) {
      let bytes = 0
      for (let index = 0, hasMore = true; hasMore; index++) {
        const size = native.zmq_msg_recv(this.#frame, from.socket, zmq.DONTWAIT)
        if (size === -1) return index === 0 && wouldBlock(size)
        hasMore = native.zmq_msg_more(this.#frame) === 1
        if (!this.#sendAndCapture(to.socket, hasMore ? zmq.SNDMORE : 0, index)) return false
        bytes += size
      }

      countMessage(from.received, bytes)
      countMessage(to.sent, bytes)
      // REQ and REP sockets cannot receive again until they have sent
      if (count === 0 && [zmq.REQ, zmq.REP].includes(typeOf(from.socket))) break
    }
    return true
  }

  #sendAndCapture(to: Pointer, flags: number, index: number): boolean {
    if (this.#capture) {
      native.zmq_msg_copy(this.#copy, this.#frame)
      if (!sendFrame(this.#copy, this.#capture, flags, index)) return false
    }
    return sendFrame(this.#frame, to, flags, index)
  }

  #handleCommand(control: Pointer): boolean {
    const size = native.zmq_msg_recv(this.#frame, control, zmq.DONTWAIT)
    if (size === -1) return wouldBlock(size)
    const command = copyBytes(native.zmq_msg_data(this.#frame), size).toString()
    if (command === 'STATISTICS') return this.#sendStatistics(control)
    const state = STATES_BY_COMMAND.get(command)
    if (state === undefined) {
      setErrno(system.errno.EINVAL)
      return false
    }
    this.#state = state
    return typeOf(control) !== zmq.REP || native.zmq_send(control, null, 0, 0) !== -1
  }

  #sendStatistics(control: Pointer): boolean {
    const counters = [this.#front.received, this.#front.sent, this.#back.received, this.#back.sent]
    const values = counters.flatMap(({ messages, bytes }) => [messages, bytes])
    return values.every((value, index) => {
      const bytes = new Uint8Array(BigUint64Array.of(BigInt(value)).buffer)
      const send = () => native.zmq_send(control, bytes, 8, index < values.length - 1 ? zmq.SNDMORE : 0)
      return callInSlices(send, control, zmq.SNDTIMEO) !== -1
    })
  }
}

const STATES_BY_COMMAND = new Map<string, 'active' | 'paused' | 'terminated'>([
  ['PAUSE', 'paused'],
  ['RESUME', 'active'],
  ['TERMINATE', 'terminated'],
])

function createMessage(): Message {
  const message = allocate(MSG_T_SIZE) as Message
  native.zmq_msg_init(message)
  return message
}

function createSide(socket: Pointer): Side {
  const received = { messages: 0, bytes: 0 }
  const sent = { messages: 0, bytes: 0 }
  return { socket, fd: 0, events: 0, revents: 0, received, sent }
}

function countMessage(counter: Counter, bytes: number): void {
  counter.messages++
  counter.bytes += bytes
}

function isWritable(socket: Pointer): boolean {
  return (eventsOf(socket) & zmq.POLLOUT) !== 0
}

/**
 * Sends a frame. Only the first frame of a message can block. Later frames are sent without `ZMQ_DONTWAIT`,
 * which would make them fail if the peer has disconnected.
 */
function sendFrame(frame: Message, socket: Pointer, flags: number, index: number): boolean {
  const result = native.zmq_msg_send(frame, socket, index === 0 ? flags | zmq.DONTWAIT : flags)
  if (result !== -1) return true
  if (!wouldBlock(result)) return false
  return callInSlices(() => native.zmq_msg_send(frame, socket, flags), socket, zmq.SNDTIMEO) !== -1
}
