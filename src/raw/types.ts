/**
 * The vocabulary of the raw layer: what a C pointer, an out parameter and a C socket are in TypeScript.
 *
 * A pointer is a bigint at run time and carries the name of the C type it points to at compile time, so that a
 * frame cannot be given where a message is wanted. Nothing is checked at run time: that is the raw contract.
 */

declare const pointee: unique symbol

/** A C pointer to a `Name`, for example `Pointer<'zframe_t'>`; never NULL (NULL is `null`). */
export type Pointer<Name extends string = string> = bigint & {
  /** The C type, at compile time only. */
  readonly [pointee]: Name
}

/**
 * A C out parameter: an array whose first element the C function reads, writes, or both.
 * Destructors write `null` into it, as they do in C: `C.zframe_destroy([frame])`.
 */
export type Ref<T> = [T | null] | (T | null)[]

/** What C calls `void *socket`: a CZMQ 4 socket, an actor, or a raw libzmq socket. */
export type RawSocket = Pointer

/**
 * Memory that C reads or writes. Where a function keeps the address, keep a `Uint8Array` alive yourself, or use `C.malloc`;
 * only the `arg` of a handler is kept alive for you.
 */
export type Memory = Uint8Array | Pointer

/** Memory that C only reads, or only passes on. A string stands for its UTF-8 bytes and a NUL, like a string constant in C. */
export type ConstMemory = Memory | string

/** `const char *`: a string, or memory that contains a NUL. */
export type CString = string | Memory

/** `zmq_msg_t`: 64 bytes that libzmq manages; make one with `Buffer.alloc(zmq.MSG_T_SIZE)`. */
export type MessageMemory = Uint8Array | Pointer<'zmq_msg_t'>

/** A function of `C`, given where C wants a function pointer: `C.zactor_new(C.zproxy, null)`. */
// biome-ignore lint/suspicious/noExplicitAny: any function of C will do, whatever its parameters
export type NativeFunction<Result = unknown> = (...args: any[]) => Result

/** `zmq_pollitem_t`; `revents` is written by `C.zmq_poll`. */
export interface PollItem {
  /** A socket, or `null` to poll `fd` instead. */
  socket: RawSocket | null
  /** A file descriptor. If `socket` is set, it is not read, and functions accept an item without it. */
  fd: number
  /** What to wait for: `zmq.POLLIN | zmq.POLLOUT | zmq.POLLERR | zmq.POLLPRI`. */
  events: number
  /** What happened. */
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
 * Gives a pointer another type, like a cast in C. It does nothing at run time.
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
/** Gives a pointer that may be NULL another type. */
export function cast<Name extends string>(pointer: Pointer | null): Pointer<Name> | null
export function cast(pointer: Pointer | null): Pointer | null {
  return pointer
}
