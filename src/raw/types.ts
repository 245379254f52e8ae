/**
 * The TypeScript types of C pointers, out parameters and sockets in the raw layer.
 *
 * A pointer is a bigint at run time. At compile time it carries the name of its C type, so that a frame
 * cannot be passed where a message is expected. That type is not checked at run time.
 */

declare const pointee: unique symbol

/** A C pointer to a `Name`, for example `Pointer<'zframe_t'>`; never NULL (NULL is `null`). */
export type Pointer<Name extends string = string> = bigint & {
  /** The C type, at compile time only. */
  readonly [pointee]: Name
}

/**
 * A `void *` that C returns. The union includes `Pointer<never>` so that TypeScript allows comparisons
 * with any pointer, as C does. To use it as a pointer of another type, call {@link cast}.
 */
export type VoidPointer = Pointer<'void'> | Pointer<never>

/**
 * A C out parameter: an array whose first element the C function reads, writes, or both.
 * Destructors write `null` into it, as they do in C: `C.zframe_destroy([frame])`.
 */
export type Ref<T> = [T | null] | (T | null)[]

/** A `void *socket` in C: a CZMQ 4 socket, an actor, or a raw libzmq socket. */
export type RawSocket = Pointer

/**
 * Memory that C reads or writes. If a function keeps the address, you must keep the `Uint8Array` alive, or
 * use `C.malloc`. Only the `arg` of a handler is kept alive for you.
 */
export type Memory = Uint8Array | Pointer

/**
 * Memory that C only reads or forwards. A string is passed as its UTF-8 bytes and a NUL, like a string
 * constant in C.
 */
export type ConstMemory = Memory | string

/** `const char *`: a string, or memory that contains a NUL. */
export type CString = string | Memory

/** A `zmq_msg_t`, which is 64 bytes that libzmq manages. Create one with `Buffer.alloc(zmq.MSG_T_SIZE)`. */
export type MessageMemory = Uint8Array | Pointer<'zmq_msg_t'>

/** A function of `C` that is passed as a function pointer, as in `C.zactor_new(C.zproxy, null)`. */
// biome-ignore lint/suspicious/noExplicitAny: any function of C is accepted, regardless of its parameters
export type NativeFunction<Result = unknown> = (...args: any[]) => Result

/** A `zmq_pollitem_t`. `C.zmq_poll` writes its `revents`. */
export interface PollItem {
  /** A socket, or `null` to poll `fd` instead. */
  socket: RawSocket | null
  /** A file descriptor. It is ignored, and may be omitted, if `socket` is set. */
  fd: number
  /**
   * The events to wait for: any combination of `zmq.POLLIN`, `zmq.POLLOUT`, `zmq.POLLERR` and `zmq.POLLPRI`.
   */
  events: number
  /** The events that occurred. */
  revents: number
}

/** The values that a variadic C function accepts. The format or picture determines which type is expected. */
export type Variadic =
  | string
  | number
  | bigint
  | boolean
  | Uint8Array
  | null
  | Ref<string>
  | Ref<number>
  | Ref<bigint>
  | Ref<Pointer>
  | Ref<Uint8Array>

/** The size of a `zmq_msg_t` in bytes (libzmq 4.1 and later). */
export const MSG_T_SIZE = 64

/**
 * Changes the type of a pointer, like a cast in C. It does nothing at run time.
 *
 * @example
 * ```ts
 * const list = C.zlist_new()
 * C.zlist_append(list, C.zframe_from('abc'))
 * C.zframe_destroy([cast<'zframe_t'>(C.zlist_pop(list))])
 * C.zlist_destroy([list])
 * ```
 */
export function cast<Name extends string>(pointer: Pointer): Pointer<Name>
/** Changes the type of a pointer that may be NULL. */
export function cast<Name extends string>(pointer: Pointer | null): Pointer<Name> | null
export function cast(pointer: Pointer | null): Pointer | null {
  return pointer
}
