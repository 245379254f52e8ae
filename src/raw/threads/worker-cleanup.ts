import { isMainThread } from 'node:worker_threads'
import { native } from '../binding/native.ts'
import { addon, unconfigured } from '../library/addon.ts'
import { type Addon, KEPT } from '../library/addon-interface.ts'
import { setErrno } from '../library/errno.ts'
import { cast, type Pointer } from '../types.ts'
import { closeEarly } from './thread-end.ts'

/**
 * Sockets and contexts that end together with the worker which has them. A worker that is terminated runs no more
 * JavaScript, so the addon opens and closes them: between the two it knows of them, whenever the worker ends. The main
 * thread ends its own when the process ends. Where there is no addon, what is left to the system is in `thread-end.ts`.
 */
function keeper(): Addon | null {
  return isMainThread ? null : addon()
}

/**
 * Opens a socket; null when that fails, and errno says why.
 *
 * @param linger - Of its context: at the end of the worker it wins over the socket's own, unless it is null.
 */
export function openSocket(context: Pointer, type: number, linger: number | null): Pointer<'void'> | null {
  const opened = keeper()?.openSocket(KEPT.plain, context, type, linger)
  return opened === undefined ? (native.zmq_socket(context, type) as Pointer<'void'> | null) : result(opened)
}

/** Closes a socket that was opened here, or that the end of this thread would close. */
export function closeSocket(socket: Pointer): void {
  if (!keeper()?.closeSocket(socket) && !closeEarly(socket)) native.zmq_close(socket)
}

/** {@link openSocket} in CZMQ's own context, which counts its sockets, so that it ends in peace. */
export function openCounted(type: number): Pointer<'void'> | null {
  const opened = keeper()?.openSocket(KEPT.counted, 0n, type, null)
  return opened === undefined ? native.zsys_socket(type, null, 0) : result(opened)
}

/** Closes a socket of {@link openCounted}. */
export function closeCounted(socket: Pointer): void {
  if (!keeper()?.closeSocket(socket)) native.zsys_close(socket, null, 0)
}

/** A `zsock_t`; where there is no room for it, libczmq ends the process. */
export function openZsock(type: number): Pointer<'zsock_t'> {
  const opened = keeper()?.openSocket(KEPT.zsock, 0n, type, null)
  return opened === undefined ? native.zsock_new(type) : cast<'zsock_t'>(opened as unknown as Pointer)
}

/** Destroys what {@link openZsock} has made. */
export function closeZsock(socket: Pointer<'zsock_t'>): void {
  if (!keeper()?.closeSocket(socket)) native.zsock_destroy([socket])
}

/** Another thread has the socket from now on. */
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

/** Has a 0MQ context of this thread's own terminated at its end, if it is a worker. */
export function keepContext(context: Pointer, linger: number | null): void {
  keeper()?.keepContext(context, linger)
}

/** Has the context terminated at the end of this thread, if it is a worker, whose address is in this memory then. */
export function keepShared(address: BigUint64Array): void {
  if (!isMainThread) unconfigured()?.keepShared(address)
}

/** Whether the contexts of this worker end with it, and all its sockets. */
export function endsContexts(): boolean {
  return keeper() !== null
}

/** The linger of a context has changed. */
export function setKeptLinger(addresses: Iterable<Pointer>, linger: number | null): void {
  const found = keeper()
  if (found) for (const each of addresses) found.setLinger(each, linger)
}

/**
 * Has a 0MQ context terminated on a native thread. Nothing waits for it but the end of the process, as long as its linger says.
 * Answers what tells whether it has ended, after so many milliseconds at most; null where this cannot be done.
 */
export function endContext(
  context: Pointer,
  linger: number | null,
): ((milliseconds: number) => boolean) | null {
  const found = keeper()
  const ending = found?.endContext(context, linger)
  return found && ending ? (milliseconds) => found.hasEnded(ending, milliseconds) : null
}

/** An actor with a 0MQ context of its own. */
export interface KeptActor {
  readonly context: Pointer
  readonly thread: bigint
  readonly sockets: readonly [Pointer, Pointer, Pointer]
}

/** Has an actor ended when this thread ends, if it is a worker; answers what is called before it is ended otherwise. */
export function keepActor({ context, thread, sockets }: KeptActor): () => void {
  const found = keeper()
  found?.keepActor(BigUint64Array.of(context, thread, ...sockets))
  return () => found?.forget(context)
}

let lastNote = 0

/**
 * Has a text written to stderr when this worker is terminated, which then runs no more JavaScript. Answers how to take it back; null in
 * the main thread, and where there is no addon.
 */
export function setExitMessage(text: string): (() => void) | null {
  const found = isMainThread ? null : unconfigured()
  if (!found) return null
  const id = ++lastNote
  found.setExitMessage(id, text)
  return () => found.clearExitMessage(id)
}
