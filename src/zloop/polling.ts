import { socketOf } from '../handles/handle.ts'
import type { AnySocket } from '../handles/socket-kinds.ts'
import { POLLIN } from '../raw/generated/constants.ts'
import { type Pollable, type PollRequest, pollitem } from '../zmq/poll.ts'
import type { Zloop } from './kind.ts'
import { checkHandler, reactorOf } from './reactors.ts'
import type { Source } from './sources.ts'

/**
 * A handler for a socket that has a message. It receives the loop, the socket and its `arg`. Returning -1 or
 * `false` ends the loop.
 */
export type ReaderHandler<Socket extends AnySocket = AnySocket, Arg = void> = (
  loop: Zloop,
  reader: Socket,
  arg: Arg,
) => unknown

/** A handler for events on a poll item, which are in its `revents`. Returning -1 or `false` ends the loop. */
export type PollerHandler<Arg = void> = (loop: Zloop, item: Pollable, arg: Arg) => unknown

/**
 * Registers a handler that is called whenever a socket has a message. The handler must receive the message. A
 * socket may have several handlers. The loop holds a reference to the socket until {@link readerEnd} is
 * called, or the socket or loop is destroyed.
 *
 * C: `zloop_reader`
 * @param arg - Passed to the handler as its last argument.
 * @throws {@link CzmqError} `ERR_CZMQ_SOCKET_TYPE` for a draft socket type that cannot be polled, `ETERM`.
 * @throws RangeError `ERR_OUT_OF_RANGE` if the number of sockets would exceed the limit of open files.
 */
export function reader<Socket extends AnySocket, Arg = void>(
  self: Zloop,
  socket: Socket,
  handler: ReaderHandler<Socket, Arg>,
  arg?: Arg,
): void {
  const reactor = reactorOf(self)
  const pointer = socketOf(socket, 'socket')
  const call = checkHandler(handler)
  reactor.sources.add({
    ...INITIAL_STATE,
    socket,
    isReader: true,
    item: { socket: pointer, fd: 0, events: POLLIN, revents: 0 },
    call: () => call(self, socket, arg as Arg),
  })
  reactor.log('register reader')
}

const INITIAL_STATE = { isTolerant: false, errorCount: 0, isRemoved: false }

/**
 * Removes all handlers of this socket, if it has any.
 *
 * C: `zloop_reader_end`
 */
export function readerEnd(self: Zloop, socket: AnySocket): void {
  const reactor = reactorOf(self)
  reactor.sources.end(matchReader(socket))
  reactor.log('cancel reader')
}

/**
 * Keeps a socket's handlers registered even if polling reports errors for it.
 *
 * C: `zloop_reader_set_tolerant`
 */
export function readerSetTolerant(self: Zloop, socket: AnySocket): void {
  const { sources } = reactorOf(self)
  for (const each of sources.filter(matchReader(socket))) each.isTolerant = true
}

function matchReader(socket: AnySocket): (source: Source) => boolean {
  const pointer = socketOf(socket, 'socket')
  return (source) => source.isReader && source.item.socket === pointer
}

/**
 * Registers a handler for the events of a socket or file descriptor. A descriptor that reports an error twice
 * in a row is removed, unless you call {@link pollerSetTolerant}. The loop holds a reference to the item's
 * socket until {@link pollerEnd} is called, or the socket or loop is destroyed.
 *
 * C: `zloop_poller`
 * @param item - From `zmq.pollitem`. Changing the item later has no effect.
 * @param arg - Passed to the handler as its last argument.
 * @throws {@link CzmqError} `ERR_CZMQ_SOCKET_TYPE` for a draft socket type that cannot be polled, `ETERM`.
 * @throws RangeError `ERR_OUT_OF_RANGE` if the number of items would exceed the limit of open files.
 */
export function poller<Arg = void>(
  self: Zloop,
  item: Pollable,
  handler: PollerHandler<Arg>,
  arg?: Arg,
): void {
  const reactor = reactorOf(self)
  const { socket, fd, events } = pollitem(item as PollRequest)
  const call = checkHandler(handler)
  reactor.sources.add({
    ...INITIAL_STATE,
    socket,
    isReader: false,
    item: { socket: socket && socketOf(socket, 'item.socket'), fd, events, revents: 0 },
    call: (revents) => call(self, { socket, fd, events, revents }, arg as Arg),
  })
  reactor.log('register poller')
}

/**
 * Removes all handlers of this item's socket or descriptor, if it has any.
 *
 * C: `zloop_poller_end`
 */
export function pollerEnd(self: Zloop, item: Pollable): void {
  const reactor = reactorOf(self)
  reactor.sources.end(matchPoller(item))
  reactor.log('cancel poller')
}

/**
 * Keeps the handlers of an item's socket or descriptor registered even if polling reports errors for it.
 *
 * C: `zloop_poller_set_tolerant`
 */
export function pollerSetTolerant(self: Zloop, item: Pollable): void {
  const { sources } = reactorOf(self)
  for (const each of sources.filter(matchPoller(item))) each.isTolerant = true
}

function matchPoller(item: Pollable): (source: Source) => boolean {
  const { socket, fd } = pollitem(item as PollRequest)
  const pointer = socket && socketOf(socket, 'item.socket')
  return ({ isReader, item }) => !isReader && item.socket === pointer && (pointer !== null || item.fd === fd)
}
