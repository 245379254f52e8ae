import { bindLazily } from '../binding/lazy.ts'
import { allocate } from '../binding/memory.ts'
import { POLLIN } from '../generated/constants.ts'
import { lastErrno, setErrno } from '../library/errno.ts'
import { koffi } from '../library/koffi.ts'
import { descriptorDrainer } from '../system/descriptors.ts'
import type { Pointer } from '../types.ts'

/**
 * Provides a descriptor to watch for a thread-safe draft socket. Such a socket has no `ZMQ_FD`, but a libzmq
 * poller that contains the socket does have a descriptor.
 *
 * The descriptor holds a counter, which libzmq increments when commands arrive. `zmq_poller_wait` would
 * decrement it only by one, so the descriptor would stay readable. This module reads the descriptor instead,
 * which resets the counter. No wake-up is lost that way, because no thread waits on the poller.
 */

/** A descriptor that becomes readable when commands arrive for a socket. */
export interface CommandSignal {
  readonly descriptor: number
  /**
   * The poller, as the `void **` that `zmq_poller_destroy` takes. It must be destroyed before its socket is
   * closed.
   */
  readonly poller: Pointer
  /** Makes the descriptor unreadable until more commands arrive. */
  readonly clear: () => void
  /** Destroys the poller. Further calls do nothing. */
  readonly end: () => void
}

/** Unused 8-byte allocations, kept for reuse. Each can hold the pointer of one poller. */
const spareCells: Pointer[] = []

const getFunctions = bindLazily({
  create: 'void *zmq_poller_new()',
  add: 'int zmq_poller_add(void *, void *, void *, short)',
  descriptor: 'int zmq_poller_fd(void *, void *)',
  destroy: 'int zmq_poller_destroy(void *)',
})

/** Creates the {@link CommandSignal} of a thread-safe socket. On failure, returns null and sets errno. */
export function createCommandSignal(socket: Pointer): CommandSignal | null {
  const { create, add, descriptor, destroy } = getFunctions()
  // Bind the drain function now: koffi aborts the process if it binds a function while a worker is being
  // terminated
  const drain = descriptorDrainer()

  const pointer = create() as Pointer
  const poller = spareCells.pop() ?? allocate(8)
  koffi.encode(poller, 'void *', pointer)

  // A Windows SOCKET takes 8 bytes, but its value fits in the first four
  const number = new Int32Array(2)
  if (add(pointer, socket, null, POLLIN) !== 0 || descriptor(pointer, number) !== 0) {
    const errno = lastErrno()
    destroy(poller)
    spareCells.push(poller)
    setErrno(errno)
    return null
  }

  const [found = -1] = number
  return {
    descriptor: found,
    poller,
    clear: () => drain(found),
    end: once(() => {
      destroy(poller)
      spareCells.push(poller)
    }),
  }
}

function once(action: () => void): () => void {
  let done = false
  return () => {
    if (!done) action()
    done = true
  }
}
