import { C, type Router, zmq } from 'czmq'
import type { FlushMarker } from '../server-socket.ts'

type Counter = ReturnType<typeof C.zmq_atomic_counter_new>

/** Counters of markers that have been passed on, for the next ones. */
const free: Counter[] = []
/** A `zmq_msg_t`, whose content libzmq takes. */
const message = Buffer.alloc(zmq.MSG_T_SIZE)

/**
 * An empty frame that reports when libzmq has finished with everything sent to the same peer before it: the system has taken it, or it was discarded
 * with the connection. The function that frees the frame is one of libzmq, `zmq_atomic_counter_inc`, so this works with any transport, and no
 * JavaScript runs in the I/O thread.
 */
export class MarkerFrame implements FlushMarker {
  /** libzmq's thread counts it up when it frees the frame, which owns no other memory. */
  readonly #counter: Counter = free.pop() ?? C.zmq_atomic_counter_new()
  #isPassed = false

  get isPassed(): boolean {
    if (this.#isPassed || C.zmq_atomic_counter_value(this.#counter) === 0) return this.#isPassed
    C.zmq_atomic_counter_set(this.#counter, 0)
    free.push(this.#counter)
    this.#isPassed = true
    return true
  }

  /** Sends the beginning of a message: a return address, and this frame as the delimiter. False if no such peer is connected. */
  send(router: Router, address: readonly Uint8Array[]): boolean {
    const { pointer } = router.handle
    const isThere = address.every((each) => C.zmq_send(pointer, each, each.length, FLAGS) >= 0)
    C.zmq_msg_init_data(message, this.#counter, 0, C.zmq_atomic_counter_inc, null)
    if (isThere && C.zmq_msg_send(message, pointer, FLAGS) === 0) return true
    C.zmq_msg_close(message)
    // So that the counter is used again
    return !this.isPassed
  }
}

const FLAGS = zmq.DONTWAIT | zmq.SNDMORE
