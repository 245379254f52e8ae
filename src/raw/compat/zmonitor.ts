import { randomUUID } from 'node:crypto'
import { allocate, free } from '../binding/memory.ts'
import { native } from '../binding/native.ts'
import { openSocket } from '../closing/worker-cleanup.ts'
import * as zmq from '../generated/constants.ts'
import { waitInterruptibly } from '../io/interruptible.ts'
import { hasMoreFrames, receiveBytes } from '../io/messages.ts'
import { poll } from '../io/poll.ts'
import { cast, type Pointer, type Ref } from '../types.ts'
import { type CompatFunction, defineDestructor } from './composition.ts'
import { addUsingSocket } from './context-users.ts'
import { closeSocket } from './zctx-end.ts'
import { contextOf, startContext } from './zctx-state.ts'

/** The monitor class of CZMQ 3. The library's own `zmonitor` is an actor. */
export interface ZmonitorCompatFunctions {
  /**
   * C: `zmonitor_t *zmonitor_new(zctx_t *ctx, void *socket, int events)`. The caller owns the result. Keeps a
   * pointer to `socket`. Returns NULL on failure.
   */
  zmonitor_new(ctx: Pointer<'zctx_t'>, socket: Pointer, events: number): Pointer<'zmonitor_t'> | null
  /**
   * C: `void zmonitor_destroy(zmonitor_t **self_p)`. Call it before closing the monitored socket, or after
   * destroying the context.
   */
  zmonitor_destroy(self_p: Ref<Pointer<'zmonitor_t'>>): void
  /**
   * C: `zmsg_t *zmonitor_recv(zmonitor_t *self)`. The caller owns the result, which has four text frames: the
   * event number, its value, the endpoint and a description. Returns NULL if no event arrives within 500 ms.
   */
  zmonitor_recv(self: Pointer<'zmonitor_t'>): Pointer<'zmsg_t'> | null
  /** C: `void *zmonitor_socket(zmonitor_t *self)`. Returns a borrowed socket, for polling. */
  zmonitor_socket(self: Pointer<'zmonitor_t'>): Pointer<'void'>
  /**
   * C: `void zmonitor_set_verbose(zmonitor_t *self, bool verbose)`. Verbose output is written to CZMQ's log.
   */
  zmonitor_set_verbose(self: Pointer<'zmonitor_t'>, verbose: boolean): void
}

/** The state of a `zmonitor_t`. */
interface Monitor {
  readonly context: Pointer
  readonly socket: Pointer
  readonly pair: Pointer<'void'>
  verbose: boolean
  /** Whether monitoring has stopped, because the monitor or its context was destroyed. */
  ended: boolean
  readonly cancelCleanup: () => void
}

/** How long `zmonitor_recv` waits, in milliseconds. */
const RECEIVE_TIMEOUT_MS = 500
const LITTLE_ENDIAN = new Uint8Array(Uint16Array.of(1).buffer)[0] === 1
const HEADER_SIZE = 6

const EVENT_DESCRIPTIONS = new Map<number, string>([
  [zmq.EVENT_CONNECTED, 'connected'],
  [zmq.EVENT_CONNECT_DELAYED, 'connection is being made'],
  [zmq.EVENT_CONNECT_RETRIED, 'connection is tried again'],
  [zmq.EVENT_LISTENING, 'listening'],
  [zmq.EVENT_BIND_FAILED, 'cannot be bound'],
  [zmq.EVENT_ACCEPTED, 'a peer was accepted'],
  [zmq.EVENT_ACCEPT_FAILED, 'a peer could not be accepted'],
  [zmq.EVENT_CLOSED, 'closed'],
  [zmq.EVENT_CLOSE_FAILED, 'cannot be closed'],
  [zmq.EVENT_DISCONNECTED, 'disconnected'],
  [zmq.EVENT_MONITOR_STOPPED, 'the monitor was stopped'],
])

/**
 * The state of each `zmonitor_t`, by its pointer. The pointer is the address of a small allocation that
 * serves only as a unique id.
 */
const monitors = new Map<Pointer, Monitor>()

function monitorOf(self: Pointer): Monitor {
  const found = monitors.get(self)
  if (!found) throw new TypeError('The zmonitor_t was destroyed, or was not created by this thread')
  return found
}

function create(ctx: Pointer, socket: Pointer, events: number): Pointer<'zmonitor_t'> | null {
  const context = contextOf(ctx)
  const underlying = startContext(context)
  const pair = underlying && openSocket(underlying, zmq.PAIR, context.linger)
  if (!pair) return null

  for (const option of [zmq.LINGER, zmq.RCVHWM]) native.zmq_setsockopt(pair, option, new Uint8Array(4), 4)
  context.sockets.add(pair)
  addUsingSocket(pair, context.handle?.deref())

  if (!connect(socket, pair, events)) {
    closeSocket(context, pair)
    return null
  }

  const self = cast<'zmonitor_t'>(allocate(16))
  const ending = () => void stop(self)
  context.agentCleanups.add(ending)
  const cancelCleanup = () => void context.agentCleanups.delete(ending)
  monitors.set(self, { context: ctx, socket, pair, verbose: false, ended: false, cancelCleanup })
  return self
}

/** Connects the PAIR socket before monitoring starts, so that every event has a receiver. */
function connect(socket: Pointer, pair: Pointer, events: number): boolean {
  const address = `inproc://czmq.monitor.${randomUUID()}`
  return native.zmq_connect(pair, address) === 0 && native.zmq_socket_monitor(socket, address, events) === 0
}

/** Stops monitoring before the PAIR socket is closed, because libzmq must not send to a closed socket. */
function stop(self: Pointer): void {
  const monitor = monitorOf(self)
  if (monitor.ended) return
  monitor.ended = true
  monitor.cancelCleanup()
  native.zmq_socket_monitor(monitor.socket, null, 0)
}

function destroy(self: Pointer): void {
  const monitor = monitorOf(self)
  if (!monitor.ended) {
    stop(self)
    closeSocket(contextOf(monitor.context), monitor.pair)
  }
  monitors.delete(self)
  free(self)
}

function receive(self: Pointer): Pointer<'zmsg_t'> | null {
  const { pair, verbose, ended } = monitorOf(self)
  const item = { socket: pair, fd: 0, events: zmq.POLLIN, revents: 0 }
  const wait = (slice: number) => poll([item], slice)
  if (ended || waitInterruptibly(RECEIVE_TIMEOUT_MS, wait, (count) => count === 0) !== 1) return null
  const header = receiveBytes(pair, zmq.DONTWAIT)
  if (header?.length !== HEADER_SIZE) return null
  const address = hasMoreFrames() ? (receiveBytes(pair, zmq.DONTWAIT)?.toString() ?? '') : ''
  const view = new DataView(header.buffer, header.byteOffset, HEADER_SIZE)
  const event = view.getUint16(0, LITTLE_ENDIAN)
  const value = view.getUint32(2, LITTLE_ENDIAN)
  const description = EVENT_DESCRIPTIONS.get(event) ?? `event ${event}`
  if (verbose) native.zsys_info('%s', `zmonitor: ${description} ${value} ${address}`)
  return newZmsg([String(event), String(value), address, description])
}

function newZmsg(frames: readonly string[]): Pointer<'zmsg_t'> {
  const made = native.zmsg_new()
  for (const each of frames) native.zmsg_addstr(made, each)
  return made
}

export const zmonitor: Record<keyof ZmonitorCompatFunctions, CompatFunction> = {
  zmonitor_new: { prototype: 'void * zmonitor_new(void * ctx, void * socket, int events)', compose: create },
  zmonitor_destroy: defineDestructor('zmonitor_destroy', destroy),
  zmonitor_recv: { prototype: 'void * zmonitor_recv(void * self)', compose: receive },
  zmonitor_socket: {
    prototype: 'void * zmonitor_socket(void * self)',
    compose: (self: Pointer) => monitorOf(self).pair,
  },
  zmonitor_set_verbose: {
    prototype: 'void zmonitor_set_verbose(void * self, bool verbose)',
    compose: (self: Pointer, verbose: boolean) => {
      monitorOf(self).verbose = verbose
    },
  },
}
