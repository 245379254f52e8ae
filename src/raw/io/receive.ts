import type { Callable } from '../binding/declaration.ts'
import { library } from '../library/library.ts'

/** What `zmq_msg_recv` answers for all messages that are as large or larger. */
const LARGEST = 2 ** 31 - 1

/** `zmq_msg_recv (message, socket, flags)`, but for the size, which is right. */
export function bindReceive(): Callable {
  const { handle } = library()
  const receive = handle.func('int zmq_msg_recv(void *, void *, int)')
  const sizeOf = handle.func('size_t zmq_msg_size(void *)')
  return (message, socket, flags) => {
    const size: number = receive(message, socket, flags)
    return size === LARGEST ? Number(sizeOf(message)) : size
  }
}
