/**
 * Multi-frame messages, held in C memory. Messages are not garbage-collected: the owner must send each one,
 * add it to another message, or destroy it. Set the environment variable `CZMQ_DEBUG=handles` to report
 * leaked messages.
 *
 * A message owns its frames. {@link first}, {@link next}, {@link last} and {@link frames} return borrowed
 * frames. You can read such a frame, but you cannot destroy or transfer it until {@link pop} or
 * {@link remove} has removed it.
 *
 * C's `zmsg_pushstrf` and `zmsg_addstrf` have no counterpart here: use a template string with {@link pushstr}
 * and {@link addstr}.
 *
 * @example
 * ```ts
 * const message = zmsg.new()
 * zmsg.addstr(message, 'topic')
 * zmsg.addmem(message, Buffer.from([1, 2, 3]))
 * zmsg.send(message, sender) // takes the message
 * const received = zmsg.recv(receiver)
 * if (received) {
 *   zmsg.popstr(received) // 'topic'
 *   zmsg.destroy(received)
 * }
 * ```
 *
 * @module
 */
export type { Zmsg } from '../handles/message-kinds.ts'
export { addmsg, decode, encode, popmsg } from './codec.ts'
export { addmem, addstr, popstr, pushmem, pushstr } from './content.ts'
export { load, save } from './file.ts'
export { add, append, first, frames, last, next, pop, prepend, push, remove, unwrap, wrap } from './frames.ts'
export {
  contentSize,
  create as new,
  destroy,
  dup,
  eq,
  is,
  newSignal,
  routingId,
  setRoutingId,
  signal,
  size,
} from './message.ts'
export { dump, fprint, print } from './print.ts'
export { recv, recvNowait, send, sendm } from './transfer.ts'
