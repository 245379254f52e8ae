import { C, type Router, zmq } from 'czmq'
import type { FlushMarker } from '../server-socket.ts'

type Counter = ReturnType<typeof C.zmq_atomic_counter_new>

/** Reusable counters of marker frames that libzmq has freed. */
const freeCounters: Counter[] = []
/** A reusable `zmq_msg_t`. libzmq takes over its content when it is sent. */
const message = Buffer.alloc(zmq.MSG_T_SIZE)

/**
 * An empty frame that shows when libzmq has finished with all earlier data for the same peer. libzmq frees
 * the frame after it has handed that data to the system, or discarded it with the connection.
 *
 * The frame's free function is libzmq's own `zmq_atomic_counter_inc`, so freeing it increments a counter that
 * JavaScript can poll. This works with any transport, and runs no JavaScript in the I/O thread.
 */
export class MarkerFrame implements FlushMarker {
  /** libzmq's thread increments this counter when it frees the frame, which owns no other memory. */
  readonly #counter: Counter = freeCounters.pop() ?? C.zmq_atomic_counter_new()
  #isPassed = false

  get isPassed(): boolean {
    if (this.#isPassed || C.zmq_atomic_counter_value(this.#counter) === 0) return this.#isPassed
    C.zmq_atomic_counter_set(this.#counter, 0)
    freeCounters.push(this.#counter)
    this.#isPassed = true
    return true
  }

  /**
   * Sends the beginning of a message: a return address, and this frame as the delimiter. Returns false if
   * that peer is not connected.
   */
  send(router: Router, address: readonly Uint8Array[]): boolean {
    const { pointer } = router.handle
    const isConnected = address.every((each) => C.zmq_send(pointer, each, each.length, SEND_FLAGS) >= 0)
    C.zmq_msg_init_data(message, this.#counter, 0, C.zmq_atomic_counter_inc, null)
    if (isConnected && C.zmq_msg_send(message, pointer, SEND_FLAGS) === 0) return true
    C.zmq_msg_close(message)
    // Sending has failed, and closing the message has marked the frame as passed. So this returns false.
    // Reading `isPassed` also frees the counter for reuse
    return !this.isPassed
  }
}

const SEND_FLAGS = zmq.DONTWAIT | zmq.SNDMORE
