import { constants } from 'node:os'
import { integer, milliseconds } from '../common/arguments.ts'
import { CzmqError, invalidType, invalidValue, outOfRange } from '../common/errors.ts'
import { platform } from '../common/platform.ts'
import { failure } from '../guards/failure.ts'
import { socketOf } from '../handles/handle.ts'
import type { AnySocket } from '../handles/socket-kinds.ts'
import { POLLERR, POLLIN, POLLOUT, POLLPRI } from '../raw/generated/constants.ts'
import { waitInterruptibly } from '../raw/io/interruptible.ts'
import { openFilesLimit, poll as pollItems } from '../raw/io/poll.ts'
import { lastErrno } from '../raw/library/errno.ts'
import type { PollItem } from '../raw/types.ts'

/** A socket or file descriptor to poll. */
export type PollRequest =
  | {
      /** A socket. */
      socket: AnySocket
      /** The events to wait for: `POLLIN`, `POLLOUT`, `POLLERR` or `POLLPRI`, combined with `|`. */
      events?: number
    }
  | {
      /** A file descriptor. */
      fd: number
      /** The events to wait for, as for a socket. */
      events?: number
    }

/** An item for {@link poll}, created by {@link pollitem}. */
export interface Pollable {
  /** The socket, or `null` for a file descriptor. */
  readonly socket: AnySocket | null
  /** The file descriptor, which is ignored for a socket. */
  readonly fd: number
  /** The events to wait for. */
  readonly events: number
  /** The events that occurred, set by {@link poll}. */
  revents: number
}

const ALL_EVENTS = POLLIN | POLLOUT | POLLERR | POLLPRI

/** The fields of an item, read only once, because a getter could run user code that destroys a socket. */
type Snapshot = Omit<Pollable, 'revents'>

/**
 * Creates an item for {@link poll}. `events` defaults to `POLLIN`.
 *
 * C: `zmq_pollitem_t`
 * @throws {@link CzmqError} `ENOTSUP` for a descriptor on Windows.
 */
export function pollitem(request: PollRequest): Pollable {
  if (typeof request !== 'object' || request === null) throw invalidType('request', 'an object', request)
  const { socket = null, fd, events = POLLIN }: Partial<Snapshot> = request
  if (socket === null && fd === undefined) throw invalidValue('request', 'must have a socket or an fd')
  const item: Snapshot = { socket, fd: fd ?? 0, events }
  toNativeItem(item, 'request')
  return { ...item, revents: 0 }
}

function takeSnapshot(item: Pollable, name: string): Snapshot {
  if (typeof item !== 'object' || item === null) throw invalidType(name, 'an item of zmq.pollitem', item)
  const { socket, fd, events } = item
  return { socket, fd, events }
}

/** Validates an item and converts it to C's `zmq_pollitem_t`. */
function toNativeItem({ socket, fd, events }: Snapshot, name: string): PollItem {
  const item = {
    socket: socket === null ? null : socketOf(socket, `${name}.socket`),
    fd: integer(`${name}.fd`, fd, 0),
    events: integer(`${name}.events`, events, 0, ALL_EVENTS),
    revents: 0,
  }
  // On Windows, libzmq aborts on any descriptor that is not a socket, and Node's descriptors are not
  if (socket === null && platform.isWindows)
    throw new CzmqError('ENOTSUP', 'File descriptors cannot be polled on Windows, only ZeroMQ sockets')
  return item
}

/**
 * Blocks until an item has an event or `timeout` expires. Sets each item's `revents`, and returns the number
 * of items with events. Returns 0 on timeout, or if the process receives a signal that has a listener.
 *
 * C: `zmq_poll`
 * @param items - From {@link pollitem}.
 * @param timeout - Milliseconds; 0 does not wait, -1 waits indefinitely. A fraction is rounded up.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for an unlimited wait without items.
 * @throws RangeError `ERR_OUT_OF_RANGE` if the number of items exceeds the limit of open files (libzmq would
 *   abort).
 * @throws {@link CzmqError} `ETERM` when a socket's context is terminating, `EINVAL` for a draft socket type
 *   that cannot be polled.
 */
export function poll(items: Pollable[], timeout: number): number
/**
 * Polls the first `count` items. This overload matches the C function, and returns -1 if a signal interrupts
 * it.
 */
export function poll(items: Pollable[], count: number, timeout: number): number
export function poll(items: Pollable[], timeout: number, ...extra: unknown[]): number {
  if (!Array.isArray(items)) throw invalidType('items', 'an array', items)
  if (extra[0] === undefined) return Math.max(0, pollAll(items, timeout))
  return pollAll(items.slice(0, integer('count', timeout, 0, items.length)), extra[0])
}

function pollAll(items: Pollable[], timeout: unknown): number {
  const given: [Pollable, Snapshot][] = []
  for (const each of items) given.push([each, takeSnapshot(each, `items[${given.length}]`)])

  const limit = milliseconds('timeout', timeout)
  if (given.length === 0 && limit === -1)
    throw invalidValue('timeout', 'must not be -1 if there are no items, because the call would never return')
  const maxItems = openFilesLimit()
  if (given.length > maxItems)
    throw outOfRange('items.length', `at most ${maxItems}, the limit of open files`, given.length)

  const polled = given.map(([, item], index) => toNativeItem(item, `items[${index}]`))
  const wait = (slice: number) => pollItems(polled, slice)
  const ready = waitInterruptibly(limit, wait, (count) => count === 0)
  // After an interrupt, `waitInterruptibly` returns either 0 or -1, and errno is EINTR in both cases
  const isInterrupted = ready <= 0 && lastErrno() === constants.errno.EINTR
  if (ready === -1 && !isInterrupted) throw failure('zmq_poll')

  given.forEach(([item], index) => {
    item.revents = isInterrupted ? 0 : (polled[index]?.revents ?? 0)
  })
  return isInterrupted ? -1 : ready
}
