/**
 * Contexts of CZMQ 2 and 3. Each is a ZeroMQ context of its own, made with its first socket, and the owner of its sockets:
 * what is `inproc://` in one cannot be reached from another.
 *
 * @example
 * ```ts
 * const context = zctx.new()
 * const sender = zsocket.new(context, zmq.PUSH)
 * zctx.destroy(context) // closes the socket, too
 * ```
 *
 * @module
 */
import { address, integer } from '../common/arguments.ts'
import { failure } from '../guards/failure.ts'
import { adopt, borrow, destroyHandle, pointerOf } from '../handles/handle.ts'
import { globalZctx } from '../handles/socket-kinds.ts'
import { C } from '../raw/index.ts'
import { cast, type Pointer } from '../raw/types.ts'
import { type Zctx, zctxKind } from './kind.ts'

export type { Zctx } from './kind.ts'
export { create as new }

function pointer(self: Zctx): Pointer<'zctx_t'> {
  return cast<'zctx_t'>(pointerOf(zctxKind, self))
}

/**
 * A new context: one I/O thread, no linger, 1000 messages as high-water mark of each socket. Fresh.
 *
 * C: `zctx_new`
 */
function create(): Zctx {
  return adopt(zctxKind, C.zctx_new())
}

/**
 * Closes the context's sockets and terminates it. Can block for the linger time if messages are unsent ({@link setLinger}),
 * and while sockets of a shadow are open. Takes the context; further calls do nothing.
 *
 * C: `zctx_destroy`
 */
export function destroy(self: Zctx | null): void {
  destroyHandle(zctxKind, self)
}

/**
 * Another context around the same ZeroMQ context, with its own sockets; for another part of a program. Fresh.
 *
 * C: `zctx_shadow`
 * @throws {@link CzmqError} `EMFILE` when the process has reached its limit of descriptors.
 */
export function shadow(self: Zctx): Zctx {
  const made = C.zctx_shadow(pointer(self))
  if (!made) throw failure('zctx_shadow')
  return adopt(zctxKind, made, self)
}

/**
 * A context around a ZeroMQ context that someone else made and will terminate: C code, or another thread that gave the address
 * that {@link underlying} returns. Destroying it closes its own sockets only. Fresh; the ZeroMQ context is borrowed and must
 * live longer.
 *
 * C: `zctx_shadow_zmq_ctx`
 */
export function shadowZmqCtx(zmqctx: Pointer): Zctx {
  return adopt(zctxKind, C.zctx_shadow_zmq_ctx(address('zmqctx', zmqctx) as Pointer))
}

/**
 * CZMQ's own process-wide context, in which `zsock` and the actors live. All threads share it, and it ends with the
 * process. Borrowed.
 *
 * C: `zsys_init`
 */
export function global(): Zctx {
  return borrow(zctxKind, globalZctx())
}

/**
 * The number of I/O threads, one for each GB/s or so. Without effect after the first socket.
 *
 * C: `zctx_set_iothreads`
 * @param iothreads - 0 (for `inproc://` only) or more.
 */
export function setIothreads(self: Zctx, iothreads: number): void {
  C.zctx_set_iothreads(pointer(self), integer('iothreads', iothreads, 0))
}

/**
 * How long messages may wait to be sent when a socket of this context is closed. It overrides the socket's own linger.
 *
 * C: `zctx_set_linger`
 * @param linger - Milliseconds; 0 (the default) drops them, -1 waits indefinitely.
 */
export function setLinger(self: Zctx, linger: number): void {
  C.zctx_set_linger(pointer(self), integer('linger', linger, -1))
}

/**
 * The high-water mark of the context's internal pipes, as between a program and its actors.
 *
 * C: `zctx_set_pipehwm`
 * @param pipehwm - Messages; 0 means no limit.
 */
export function setPipehwm(self: Zctx, pipehwm: number): void {
  C.zctx_set_pipehwm(pointer(self), integer('pipehwm', pipehwm, 0))
}

/**
 * The send high-water mark of sockets made afterwards.
 *
 * C: `zctx_set_sndhwm`
 * @param sndhwm - Messages; 0 means no limit.
 */
export function setSndhwm(self: Zctx, sndhwm: number): void {
  C.zctx_set_sndhwm(pointer(self), integer('sndhwm', sndhwm, 0))
}

/**
 * The receive high-water mark of sockets made afterwards.
 *
 * C: `zctx_set_rcvhwm`
 * @param rcvhwm - Messages; 0 means no limit.
 */
export function setRcvhwm(self: Zctx, rcvhwm: number): void {
  C.zctx_set_rcvhwm(pointer(self), integer('rcvhwm', rcvhwm, 0))
}

/**
 * The ZeroMQ context inside, for `C.zmq_…` and for other threads; `null` before the first socket or shadow. Borrowed.
 *
 * C: `zctx_underlying`
 */
export function underlying(self: Zctx): Pointer<'void'> | null {
  return C.zctx_underlying(pointer(self))
}

/**
 * Whether CZMQ was interrupted: its variable `zctx_interrupted`, which a program may set through `C`.
 *
 * C: `zctx_interrupted`
 */
export function interrupted(): boolean {
  return C.zctx_interrupted !== 0
}
