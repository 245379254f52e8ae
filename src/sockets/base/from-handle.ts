import { CzmqError, invalidValue } from '../../common/errors.ts'
import { HandleField } from '../../handles/handle-field.ts'
import type { Zsocket } from '../../handles/socket-kinds.ts'
import { type as typeOf } from '../../zsocket/index.ts'
import type { Core } from '../io/core.ts'
import { type ConcreteClass, classOf } from './class-table.ts'

/** Maps each handle that the program can access to the asynchronous socket that wraps it. */
const wrappersByHandle = new HandleField<{ socket: WeakRef<object>; core: Core }>()

/** Records which asynchronous socket wraps a handle. */
export function rememberWrapper(handle: Zsocket, socket: object, core: Core): void {
  wrappersByHandle.set(handle, { socket: new WeakRef(socket), core })
}

/** Returns the open socket that wraps a handle, or creates one. It must be of the wanted class. */
export function socketFrom<S extends object>(wanted: { prototype: S }, handle: Zsocket): S {
  const type = typeOf(handle)
  const socket = findOpenWrapper(handle) ?? createWrapper(wanted, classOf(type), handle)
  if (!isInstanceOf(wanted, socket)) throw wrongTypeError()
  return socket
}

function createWrapper(wanted: { prototype: object }, socketClass: ConcreteClass, handle: Zsocket): object {
  if (!isInstanceOf(wanted, socketClass.prototype) && socketClass !== wanted) throw wrongTypeError()
  return new socketClass(handle)
}

function isInstanceOf<S extends object>(wanted: { prototype: S }, value: unknown): value is S {
  return (
    typeof value === 'object' &&
    value !== null &&
    Object.prototype.isPrototypeOf.call(wanted.prototype, value)
  )
}

/**
 * Returns the open socket that wraps a handle, or null. If that socket was garbage-collected but its `Core`
 * is still open, releases the core. A new socket needs to watch the same descriptor, which can have only one
 * watcher.
 */
function findOpenWrapper(handle: Zsocket): object | null {
  const found = wrappersByHandle.get(handle)
  if (!found || found.core.closed) return null
  const socket = found.socket.deref()
  if (!socket) found.core.release()
  return socket ?? null
}

/** Returns the handle if a new socket of this type may borrow it; otherwise throws. */
export function checkBorrowed(handle: Zsocket, type: number): Zsocket {
  if (typeOf(handle) !== type) throw wrongTypeError()
  if (findOpenWrapper(handle)) throw invalidValue('handle', 'is already wrapped by an asynchronous socket')
  return handle
}

function wrongTypeError(): CzmqError {
  return new CzmqError('ERR_CZMQ_SOCKET_TYPE', "The handle's socket type does not match this class")
}
