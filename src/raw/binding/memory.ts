import { platform } from '../../common/platform.ts'
import { koffi } from '../library/koffi.ts'
import { library } from '../library/library.ts'
import type { Pointer } from '../types.ts'
import type { Callable } from './declaration.ts'

/** Returns the pointer that C wrote into a one-element array, or `null` for NULL. */
export function readPointer(cell: BigUint64Array): Pointer | null {
  const value = cell[0]
  return value ? (value as unknown as Pointer) : null
}

/** Copies a NUL-terminated string that the caller owns, and frees the original. */
export function copyAndFreeString(pointer: Pointer): string {
  const text = koffi.decode(pointer, 'char', -1) as string
  free(pointer)
  return text
}

/** Copies a NUL-terminated string that C continues to own. */
export function copyString(pointer: Pointer): string {
  return koffi.decode(pointer, 'char', -1) as string
}

/** Allocates memory that C may keep: its address stays valid until {@link free}. */
export function allocate(size: number): Pointer {
  return getHeap().allocate(size)
}

/** Copies a string into newly allocated C memory, and appends a NUL. */
export function duplicateString(text: string): Pointer {
  const bytes = Buffer.from(`${text}\0`)
  const pointer = allocate(bytes.length)
  getMemcpy()(pointer, bytes, bytes.length)
  return pointer
}

/** Frees memory from {@link allocate} or from C's `malloc`. */
export function free(pointer: Pointer): void {
  getHeap().free(pointer)
}

interface Heap {
  allocate: (size: number) => Pointer
  free: (pointer: Pointer) => void
}

let cachedHeap: Heap | undefined

/** Returns libczmq's heap. On Windows, koffi uses a different heap. */
function getHeap(): Heap {
  cachedHeap ??= platform.isWindows ? bindLibraryHeap() : { allocate: allocateWithKoffi, free: koffi.free }
  return cachedHeap
}

function allocateWithKoffi(size: number): Pointer {
  return koffi.alloc('uint8_t', size) as unknown as Pointer
}

function bindLibraryHeap(): Heap {
  const { libc } = library()
  const allocate = libc.func('void *calloc(size_t, size_t)')
  return {
    allocate: (size) => allocate(1, size) as Pointer,
    free: libc.func('void free(void *)') as Heap['free'],
  }
}

let memcpy: Callable | undefined

function getMemcpy(): Callable {
  memcpy ??= library().libc.func('void * memcpy(void * to, void * from, size_t size)') as Callable
  return memcpy
}

/** Copies `size` bytes of C memory. For 100 bytes this takes 0.2 µs, whereas `koffi.decode` takes 2 µs. */
export function copyBytes(pointer: Pointer, size: number): Buffer {
  const copy = Buffer.allocUnsafe(size)
  copyBytesInto(copy, pointer, size)
  return copy
}

/** Copies `size` bytes of C memory to the start of `target`. The caller has checked that they fit. */
export function copyBytesInto(target: Uint8Array, pointer: Pointer, size: number): void {
  getMemcpy()(target, pointer, size)
}

/** Copies bytes to C memory. The caller has checked that they fit. */
export function writeBytes(pointer: Pointer, bytes: Uint8Array): void {
  getMemcpy()(pointer, bytes, bytes.length)
}

/** Writes ASCII characters without a NUL. */
export function writeText(pointer: Pointer, text: string): void {
  koffi.encode(pointer, 'uint8_t', [...Buffer.from(text)], text.length)
}
