/**
 * A monitor reports the events of a socket, mainly its connections. You receive them from the monitor as from a socket. Only
 * `tcp://` and `ipc://` connections have events.
 *
 * Unread events are queued without limit. CZMQ's actor is not used, because it blocks the socket if its events are not read.
 *
 * @example
 * ```ts
 * const monitor = zmonitor.new(server)
 * zmonitor.listen(monitor, 'LISTENING', 'ACCEPTED')
 * zmonitor.start(monitor)
 * zsock.bind(server, 'tcp://127.0.0.1:*')
 * zmonitor.recv(monitor)?.event // 'LISTENING'
 * zmonitor.destroy(monitor)
 * ```
 *
 * @module
 */
import { checkAbsent, isIteration } from '../common/c-arguments.ts'
import { CzmqError } from '../common/errors.ts'
import { startOwnMonitor } from '../endpoints/handshake-watch.ts'
import { openPair, sourceOf } from '../endpoints/monitors.ts'
import { nothingReceived } from '../guards/failure.ts'
import { type AnyHandle, adopt, destroyHandle, pointerOf, socketOf } from '../handles/handle.ts'
import type { AnySocket, Zmonitor } from '../handles/socket-kinds.ts'
import * as zmq from '../raw/generated/constants.ts'
import { C } from '../raw/index.ts'
import { hasMoreFrames, receiveBytes } from '../raw/io/messages.ts'
import type { Pointer } from '../raw/types.ts'
import { eventIn, maskOf, type ZmonitorEvent, type ZmonitorEventName } from './events.ts'
import { sources, zmonitorKind } from './kind.ts'

export type { Zmonitor } from '../handles/socket-kinds.ts'
export type { ZmonitorEvent, ZmonitorEventName } from './events.ts'
export { create as new }

/** What is known about a monitor; referred to only by its handle. */
interface Progress {
  readonly socket: AnySocket
  /** The events that were asked for. */
  mask: number
  started: boolean
  /** The last event has come. */
  ended: boolean
  verbose: boolean
}

const progress = new WeakMap<AnyHandle, Progress>()
/** Which monitor libzmq tells of a socket; it tells one only. */
const monitors = new WeakMap<AnyHandle, WeakRef<Zmonitor>>()

function pointer(self: Zmonitor): Pointer {
  return pointerOf(zmonitorKind, self, 'self')
}

function progressOf(self: Zmonitor): Progress {
  pointer(self)
  return progress.get(self) as Progress
}

/**
 * A new monitor of a socket of any class. It reports nothing before {@link start}. Fresh; keeps the socket.
 *
 * C: `zactor_new (zmonitor, socket)`
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for a socket that C code made in a context of its own.
 * @throws {@link CzmqError} `EMFILE`, `ETERM`.
 */
function create(socket: AnySocket): Zmonitor
function create(socket: AnySocket, ...extra: unknown[]): Zmonitor {
  if (!isIteration(socket, extra))
    checkAbsent(
      'context or events',
      extra[1] ?? extra[0],
      'zmonitor.new(socket), then zmonitor.listen and zmonitor.start',
    )
  socketOf(socket, 'socket')
  const source = sourceOf(socket)
  const pair = openPair(source)
  sources.set(pair, source)
  const self = adopt(zmonitorKind, pair, socket.owner)
  progress.set(self, { socket, mask: 0, started: false, ended: false, verbose: false })
  return self
}

/**
 * Ends a monitor; the socket stays as it is. Takes the monitor; further calls do nothing.
 *
 * The monitor and its socket can be destroyed in any order.
 *
 * C: `zactor_destroy`
 */
export function destroy(self: Zmonitor | null): void {
  destroyHandle(zmonitorKind, self, 'self')
}

/**
 * Adds to the events that are reported.
 *
 * C: `LISTEN`
 * @param events - Names as in {@link ZmonitorEventName}, or `'ALL'`.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for an event that does not exist.
 * @throws {@link CzmqError} `EALREADY` when it was started.
 */
export function listen(self: Zmonitor, ...events: (ZmonitorEventName | 'ALL')[]): void {
  const mine = progressOf(self)
  const masks = events.map((each, index) => maskOf(`events[${index}]`, each))
  if (mine.started) throw already('The monitor has started, so its events can no longer be changed')
  mine.mask = masks.reduce((sum, each) => sum | each, mine.mask)
}

function already(message: string): CzmqError {
  return new CzmqError('EALREADY', message)
}

/**
 * Starts reporting events.
 *
 * C: `START`
 * @throws {@link CzmqError} `EINVAL` when no event was asked for, `EALREADY` when it was started, `EBUSY` when the socket has
 *   another monitor, `ERR_CZMQ_DESTROYED` when the socket was destroyed.
 */
export function start(self: Zmonitor): void {
  const mine = progressOf(self)
  socketOf(mine.socket, 'socket')
  if (mine.started) throw already('The monitor was started already')
  if (mine.mask === 0) throw new CzmqError('EINVAL', 'The monitor listens to no events')
  if (monitorOf(mine.socket)) throw new CzmqError('EBUSY', 'This socket already has a monitor')
  startOwnMonitor(sourceOf(mine.socket), pointer(self), mine.mask | zmq.EVENT_MONITOR_STOPPED)
  mine.started = true
  monitors.set(mine.socket, new WeakRef(self))
}

function monitorOf(socket: AnySocket): Zmonitor | null {
  const found = monitors.get(socket)?.deref()
  return found && !found.destroyed ? found : null
}

/**
 * Receives the next event. Blocks until there is one; `null` when the socket was destroyed and its last event has arrived,
 * when a signal with a listener arrived, and when the monitor was not started.
 *
 * C: `zmsg_recv`
 * @throws {@link CzmqError} `ETERM` when the context is ending.
 */
export function recv(self: Zmonitor): ZmonitorEvent | null {
  return next(self, 0)
}

/**
 * Receives an event if one has arrived, else `null`. Does not block.
 *
 * C: `zmsg_recv_nowait`
 * @throws {@link CzmqError} `ETERM` when the context is ending.
 */
export function recvNowait(self: Zmonitor): ZmonitorEvent | null {
  return next(self, zmq.DONTWAIT)
}

function next(self: Zmonitor, flags: number): ZmonitorEvent | null {
  const mine = progressOf(self)
  if (!mine.started || mine.ended) return null
  const frames = receive(pointer(self), flags)
  if (frames === null) return null
  const event = eventIn(frames)
  if (mine.verbose) C.zsys_info('%s', `zmonitor: ${event.event} ${event.value} ${event.address}`)
  if (event.event !== 'MONITOR_STOPPED') return event
  mine.ended = true
  return mine.mask & zmq.EVENT_MONITOR_STOPPED ? event : null
}

function receive(socket: Pointer, flags: number): Buffer[] | null {
  const frames: Buffer[] = []
  do {
    const frame = receiveBytes(socket, flags)
    if (frame === null) return nothingReceived('zmq_msg_recv')
    frames.push(frame)
  } while (hasMoreFrames())
  return frames
}

/**
 * Writes each event that is received to CZMQ's log, too.
 *
 * C: `VERBOSE`
 */
export function verbose(self: Zmonitor): void {
  progressOf(self).verbose = true
}
