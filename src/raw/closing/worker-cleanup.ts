import { constants } from 'node:os'
import { isMainThread } from 'node:worker_threads'
import { native } from '../binding/native.ts'
import { PAIR } from '../generated/constants.ts'
import { addon, unconfiguredAddon } from '../library/addon.ts'
import { type Addon, TRACKED_KIND } from '../library/addon-interface.ts'
import { setErrno } from '../library/errno.ts'
import { library } from '../library/library.ts'
import { prepareClose } from '../records/attachments.ts'
import { dropRecord } from '../records/socket-record.ts'
import { runJoinable } from '../system/native-threads.ts'
import { cast, type Pointer, type VoidPointer } from '../types.ts'
import { closeRegisteredSocket } from './thread-end.ts'

/**
 * Opens sockets and contexts so that they are closed when their worker ends. A terminated worker runs no more
 * JavaScript, so the addon has to close them. The addon also opens them, so that it always knows which are
 * open. In the main thread, these functions call the library directly, and the exit hooks do the closing.
 * `thread-end.ts` has the fallback for workers without the addon. Each socket begins and ends without a record.
 */
function workerAddon(): Addon | null {
  return isMainThread ? null : addon()
}

/**
 * Opens a socket. On failure, returns null and sets errno.
 *
 * @param linger - The context's linger. Unless it is null, it overrides the socket's when the worker ends.
 */
export function openSocket(context: Pointer, type: number, linger: number | null): Pointer<'void'> | null {
  const opened = workerAddon()?.openSocket(context, TRACKED_KIND.plain, type, linger)
  return withoutRecord(opened === undefined ? native.zmq_socket(context, type) : pointerOrNull(opened))
}

/**
 * Like {@link openSocket}, for a monitor's events. When the worker ends, this PAIR stays open until its last
 * event.
 */
export function openMonitorPair(context: Pointer): Pointer | null {
  const opened = workerAddon()?.openSocket(context, TRACKED_KIND.monitor, PAIR, null)
  return withoutRecord(opened === undefined ? native.zmq_socket(context, PAIR) : pointerOrNull(opened))
}

/** Closes a socket from {@link openSocket}, or one that is registered for closing when this thread ends. */
export function closeSocket(socket: Pointer): void {
  const mustClose = prepareClose(socket, 'defer')
  if (mustClose && !workerAddon()?.closeSocket(socket) && !closeRegisteredSocket(socket))
    native.zmq_close(socket)
  dropRecord(socket)
}

/**
 * Like {@link openSocket}, in CZMQ's own context. CZMQ counts the socket, so that it can shut down cleanly.
 */
export function openCzmqSocket(type: number): Pointer<'void'> | null {
  const opened = workerAddon()?.openSocket(0n, TRACKED_KIND.counted, type, null)
  return withoutRecord(opened === undefined ? native.zsys_socket(type, null, 0) : pointerOrNull(opened))
}

/** Closes a socket from {@link openCzmqSocket}. */
export function closeCzmqSocket(socket: Pointer): void {
  prepareClose(socket, 'wait')
  if (!workerAddon()?.closeSocket(socket)) native.zsys_close(socket, null, 0)
  dropRecord(socket)
}

/** Opens a `zsock_t`. libczmq aborts the process if the socket cannot be created. */
export function openZsock(type: number): Pointer<'zsock_t'> {
  const opened = workerAddon()?.openSocket(0n, TRACKED_KIND.zsock, type, null)
  const zsock = opened === undefined ? native.zsock_new(type) : cast<'zsock_t'>(opened as unknown as Pointer)
  dropRecord(native.zsock_resolve(zsock) ?? zsock)
  return zsock
}

/** Destroys a socket from {@link openZsock}. */
export function closeZsock(zsock: Pointer<'zsock_t'>): void {
  const socket = native.zsock_resolve(zsock) ?? zsock
  prepareClose(socket, 'wait')
  if (!workerAddon()?.closeSocket(zsock)) native.zsock_destroy([zsock])
  dropRecord(socket)
}

/** Cancels the cleanup of a socket and drops its record, because another thread now owns it. */
export function untrackSocket(socket: Pointer): void {
  dropRecord(socket)
  workerAddon()?.forget(socket)
}

/** Returns a new socket. A record at its pointer belongs to a socket that C code has closed. */
function withoutRecord(socket: VoidPointer | null): Pointer<'void'> | null {
  if (socket) dropRecord(socket)
  return socket && cast<'void'>(socket)
}

function pointerOrNull(opened: bigint | number): Pointer<'void'> | null {
  if (typeof opened === 'bigint') return opened as unknown as Pointer<'void'>
  setErrno(-opened)
  return null
}

/** Whether sockets from {@link openCzmqSocket} are closed when this thread ends. */
export function closesCzmqSocketsAtExit(): boolean {
  return isMainThread || hasWorkerCleanup()
}

/**
 * Creates a ZeroMQ context, which in a worker is terminated when the thread ends. On failure, returns null
 * and sets errno.
 */
export function openContext(linger: number | null): Pointer<'void'> | null {
  const opened = workerAddon()?.openContext(linger)
  return opened === undefined ? (native.zmq_ctx_new() as Pointer<'void'> | null) : pointerOrNull(opened)
}

/** Terminates a context from {@link openContext} whose sockets are closed and do not linger. */
export function closeContext(context: Pointer): void {
  workerAddon()?.forget(context)
  while (native.zmq_ctx_term(context) === -1 && native.zmq_errno() === constants.errno.EINTR);
}

/**
 * In a worker, arranges for a context to be terminated when the thread ends. The context's pointer is read
 * from `address` at that time.
 */
export function trackSharedContext(address: BigUint64Array): void {
  if (!isMainThread) unconfiguredAddon()?.keepShared(address)
}

/** Whether this worker's contexts and sockets are all closed when it ends. */
export function hasWorkerCleanup(): boolean {
  return workerAddon() !== null
}

/**
 * Updates the linger that worker cleanup uses for these contexts and sockets.
 *
 * @param mode - The mode of a default linger, from `ending.ts`.
 */
export function setTrackedLinger(addresses: Iterable<Pointer>, linger: number | null, mode = 0): void {
  const found = workerAddon()
  if (found) for (const each of addresses) found.setLinger(each, linger, mode)
}

/**
 * Terminates a ZeroMQ context on a native thread. Only process exit waits for it, during its linger time.
 * Returns null if that is not possible. Otherwise returns a function that waits up to `milliseconds`, and
 * returns whether the context has ended.
 */
export function endContext(
  context: Pointer,
  linger: number | null,
): ((milliseconds: number) => boolean) | null {
  const found = workerAddon()
  const ending = found?.endContext(context, linger)
  return found && ending ? (milliseconds) => found.hasEnded(ending, milliseconds) : null
}

/** An actor with its own ZeroMQ context. */
export interface TrackedActor {
  readonly context: Pointer
  readonly pipe: Pointer
  readonly sockets: readonly [Pointer, Pointer, Pointer]
}

/**
 * Runs a C function with the actor's pipe on a new thread; returns null if none can start. In a worker, the
 * actor is stopped when the worker ends. Call {@link untrackActor} before stopping it yourself.
 */
export function runActor(name: string, { context, pipe, sockets }: TrackedActor): bigint | null {
  const found = workerAddon()
  if (!found) return runJoinable(name, pipe)
  return runJoinable(name, pipe, (called, argument) => {
    const address = library().address(called)
    return (address && found.startActor(BigUint64Array.of(context, address, argument, ...sockets))) || null
  })
}

export function untrackActor(context: Pointer): void {
  workerAddon()?.forget(context)
}

let lastMessageId = 0

/**
 * Registers a message that is written to stderr if this worker is terminated and so runs no more JavaScript.
 * Returns a function that cancels the message; null in the main thread, or without the addon.
 */
export function setExitMessage(text: string): (() => void) | null {
  const found = isMainThread ? null : unconfiguredAddon()
  if (!found) return null
  const id = ++lastMessageId
  found.setExitMessage(id, text)
  return () => found.clearExitMessage(id)
}
