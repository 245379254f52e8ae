import { constants } from 'node:buffer'
import { advisePointer, invalidType, outOfRange } from '../common/errors.ts'
import { copyBytes, copyString } from './binding/memory.ts'
import { isPointer } from './binding/parameters.ts'
import { koffi } from './library/koffi.ts'
import type { Pointer } from './types.ts'

/**
 * Copies `size` bytes of C memory into a Buffer. As in C, an address that is not valid crashes the process.
 *
 * @param pointer - May be null if `size` is 0.
 * @throws TypeError `ERR_INVALID_ARG_TYPE`; RangeError `ERR_OUT_OF_RANGE` for a size that no Buffer can have.
 * @example
 * ```ts
 * const frame = C.zframe_from('abc')
 * readBytes(C.zframe_data(frame), C.zframe_size(frame)) // <Buffer 61 62 63>
 * C.zframe_destroy([frame])
 * ```
 */
export function readBytes(pointer: Pointer | null, size: number | bigint): Buffer {
  if (typeof size !== 'number' && typeof size !== 'bigint') throw invalidType('size', 'a number', size)
  const length = Number(size)
  if (!Number.isInteger(length) || length < 0 || length > constants.MAX_LENGTH)
    throw outOfRange('size', `an integer from 0 to ${constants.MAX_LENGTH}`, size)
  return pointer === null && length === 0 ? Buffer.alloc(0) : copyBytes(checkPointer(pointer), length)
}

/**
 * Copies the UTF-8 text at a `char *`, up to its NUL. The memory is not freed.
 *
 * @throws TypeError `ERR_INVALID_ARG_TYPE`.
 */
export function readString(pointer: Pointer): string
/** Returns null for NULL. */
export function readString(pointer: Pointer | null): string | null
export function readString(pointer: Pointer | null): string | null {
  return pointer === null ? null : copyString(checkPointer(pointer))
}

/**
 * Returns the pointer that is stored at a `void **`, such as the argument of a container's destructor, or
 * null for NULL.
 *
 * @throws TypeError `ERR_INVALID_ARG_TYPE`.
 */
export function readPointer<Name extends string = 'void'>(pointer: Pointer): Pointer<Name> | null {
  return koffi.decode(checkPointer(pointer), 'void *') as Pointer<Name> | null
}

function checkPointer(pointer: Pointer | null): Pointer {
  if (!isPointer(pointer))
    throw invalidType('pointer', `a C pointer (a bigint)${advisePointer(pointer)}`, pointer)
  return pointer as Pointer
}
