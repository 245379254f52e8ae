import type { Callable } from '../binding/declaration.ts'
import { library } from '../library/library.ts'

/** The largest size that `zmq_msg_recv` returns, even for larger frames. */
const MAX_REPORTED_SIZE = 2 ** 31 - 1

/**
 * Binds a version of `zmq_msg_recv(message, socket, flags)` that returns the correct size for frames of 2 GiB
 * or more.
 */
export function bindReceive(): Callable {
  const { handle } = library()
  const receive = handle.func('int zmq_msg_recv(void *, void *, int)')
  const sizeOf = handle.func('size_t zmq_msg_size(void *)')
  return (message, socket, flags) => {
    const size: number = receive(message, socket, flags)
    return size === MAX_REPORTED_SIZE ? Number(sizeOf(message)) : size
  }
}
