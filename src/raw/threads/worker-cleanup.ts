import { isMainThread } from 'node:worker_threads'
import { native } from '../binding/native.ts'
import { addon, unconfigured } from '../library/addon.ts'
import { type Addon, KEPT } from '../library/addon-interface.ts'
import { setErrno } from '../library/errno.ts'
import { cast, type Pointer } from '../types.ts'
import { closeEarly } from './thread-end.ts'

/**
 * Sockets and contexts that are closed when their worker ends. A terminated worker runs no more JavaScript,
 * so the addon opens and closes them, and always knows which are open. The main thread closes its own at
 * process exit. `thread-end.ts` has the fallback without the addon.
 */
function keeper(): Addon | null {
  return isMainThread ? null : addon()
}

/**
 * Opens a socket. On failure, returns null and sets errno.
 *
 * @param linger - The context's linger. Unless it is null, it overrides the socket's when the worker ends.
 */
export function openSocket(context: Pointer, type: number, linger: number | null): Pointer<'void'> | null {
  const opened = keeper()?.openSocket(KEPT.plain, context, type, linger)
  return opened === undefined ? (native.zmq_socket(context, type) as Pointer<'void'> | null) : result(opened)
}

/** Closes a socket from {@link openSocket}, or one that is registered for closing when this thread ends. */
export function closeSocket(socket: Pointer): void {
  if (!keeper()?.closeSocket(socket) && !closeEarly(socket)) native.zmq_close(socket)
}

/**
 * Like {@link openSocket}, in CZMQ's own context. CZMQ counts the socket, so that it can shut down cleanly.
 */
export function openCounted(type: number): Pointer<'void'> | null {
  const opened = keeper()?.openSocket(KEPT.counted, 0n, type, null)
  return opened === undefined ? native.zsys_socket(type, null, 0) : result(opened)
}

/** Closes a socket of {@link openCounted}. */
export function closeCounted(socket: Pointer): void {
  if (!keeper()?.closeSocket(socket)) native.zsys_close(socket, null, 0)
}

/** Opens a `zsock_t`. libczmq aborts the process if the socket cannot be created. */
export function openZsock(type: number): Pointer<'zsock_t'> {
  const opened = keeper()?.openSocket(KEPT.zsock, 0n, type, null)
  return opened === undefined ? native.zsock_new(type) : cast<'zsock_t'>(opened as unknown as Pointer)
}

/** Destroys a socket from {@link openZsock}. */
export function closeZsock(socket: Pointer<'zsock_t'>): void {
  if (!keeper()?.closeSocket(socket)) native.zsock_destroy([socket])
}

/** Cancels the cleanup of a socket, because another thread now owns it. */
export function giveAway(socket: Pointer): void {
  keeper()?.forget(socket)
}

function result(opened: bigint | number): Pointer<'void'> | null {
  if (typeof opened === 'bigint') return opened as unknown as Pointer<'void'>
  setErrno(-opened)
  return null
}

/** Whether sockets of {@link openCounted} are closed when this thread ends. */
export function closesCounted(): boolean {
  return isMainThread || endsContexts()
}

/** In a worker, arranges for one of its own ZeroMQ contexts to be terminated when the thread ends. */
export function keepContext(context: Pointer, linger: number | null): void {
  keeper()?.keepContext(context, linger)
}

/**
 * In a worker, arranges for a context to be terminated when the thread ends. The context's pointer is read
 * from `address` at that time.
 */
export function keepShared(address: BigUint64Array): void {
  if (!isMainThread) unconfigured()?.keepShared(address)
}

/** Whether this worker's contexts and sockets are all closed when it ends. */
export function endsContexts(): boolean {
  return keeper() !== null
}

/** Updates the linger that worker cleanup uses for these contexts and sockets. */
export function setKeptLinger(addresses: Iterable<Pointer>, linger: number | null): void {
  const found = keeper()
  if (found) for (const each of addresses) found.setLinger(each, linger)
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
  const found = keeper()
  const ending = found?.endContext(context, linger)
  return found && ending ? (milliseconds) => found.hasEnded(ending, milliseconds) : null
}

/** An actor with its own ZeroMQ context. */
export interface KeptActor {
  readonly context: Pointer
  readonly thread: bigint
  readonly sockets: readonly [Pointer, Pointer, Pointer]
}

/**
 * In a worker, arranges for an actor to be stopped when the thread ends. Returns a function that cancels
 * this; call it before stopping the actor yourself.
 */
export function keepActor({ context, thread, sockets }: KeptActor): () => void {
  const found = keeper()
  found?.keepActor(BigUint64Array.of(context, thread, ...sockets))
  return () => found?.forget(context)
}

let lastNote = 0

/**
 * Registers a message that is written to stderr if this worker is terminated and so runs no more JavaScript.
 * Returns a function that cancels the message; null in the main thread, or without the addon.
 */
export function setExitMessage(text: string): (() => void) | null {
  const found = isMainThread ? null : unconfigured()
  if (!found) return null
  const id = ++lastNote
  found.setExitMessage(id, text)
  return () => found.clearExitMessage(id)
}
