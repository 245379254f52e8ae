import { platform } from '../../common/platform.ts'
import { koffi } from '../library/koffi.ts'
import { library } from '../library/library.ts'
import type { ConstMemory, CString, Memory, Pointer, Ref } from '../types.ts'
import { rememberAddress } from './callbacks.ts'
import type { Callable } from './declaration.ts'

/** The C library's functions for memory, strings and `FILE *`. Each can be passed as a function pointer. */
export interface LibcFunctions {
  /** C: `FILE *fopen(const char *path, const char *mode)`. The caller owns the result. */
  fopen(path: string, mode: string): Pointer<'FILE'> | null
  /** C: `FILE *fdopen(int fd, const char *mode)`. The caller owns the result. Takes ownership of `fd`. */
  fdopen(fd: number, mode: string): Pointer<'FILE'> | null
  /** C: `int fclose(FILE *stream)`. Takes ownership of `stream`. */
  fclose(stream: Pointer<'FILE'>): number
  /** C: `int fflush(FILE *stream)`. */
  fflush(stream: Pointer<'FILE'> | null): number
  /**
   * C: `int getsockopt(int fd, int level, int option, void *value, socklen_t *size)`. Reads an option of an
   * operating system socket, not of a ZeroMQ socket.
   */
  getsockopt(fd: number, level: number, option: number, value: Memory, size: Ref<number>): number
  /** C: `void free(void *memory)`. Takes ownership of `memory`. */
  free(memory: Pointer | null): void
  /** C: `void *malloc(size_t size)`. The caller owns the result. */
  malloc(size: number | bigint): Pointer<'void'> | null
  /**
   * C: `char *strdup(const char *string)`. Returns an address, not a JavaScript string. The caller owns the
   * result.
   */
  strdup(string: CString): Pointer<'char'> | null
  /**
   * C: `void *memcpy(void *dest, const void *src, size_t size)`. With a `Uint8Array` as `dest`, it reads C
   * memory.
   */
  memcpy(dest: Memory, src: ConstMemory, size: number | bigint): Pointer<'void'> | null
  /** C: `int strcmp(const char *first, const char *second)`. */
  strcmp(first: CString, second: CString): number
  /** C: `int fputs(const char *string, FILE *stream)`. */
  fputs(string: CString, stream: Pointer<'FILE'>): number
  /** C: `int memcmp(const void *first, const void *second, size_t size)`. */
  memcmp(first: ConstMemory, second: ConstMemory, size: number | bigint): number
  /** C: `void *memset(void *dest, int byte, size_t size)`. */
  memset(dest: Memory, byte: number, size: number | bigint): Pointer<'void'> | null
  /** C: `size_t strlen(const char *string)`. */
  strlen(string: CString): number
  /** C: `size_t fread(void *dest, size_t size, size_t count, FILE *stream)`. */
  fread(dest: Memory, size: number | bigint, count: number | bigint, stream: Pointer<'FILE'>): number
  /** C: `size_t fwrite(const void *data, size_t size, size_t count, FILE *stream)`. */
  fwrite(data: ConstMemory, size: number | bigint, count: number | bigint, stream: Pointer<'FILE'>): number
  /**
   * C: `int fseek(FILE *stream, long offset, int whence)`. `SEEK_SET` is 0, `SEEK_CUR` 1 and `SEEK_END` 2.
   */
  fseek(stream: Pointer<'FILE'>, offset: number | bigint, whence: number): number
}

const prototypes: Record<keyof LibcFunctions, string> = {
  fopen: 'void * fopen(const char * path, const char * mode)',
  fdopen: 'void * fdopen(int fd, const char * mode)',
  fclose: 'int fclose(void * stream)',
  fflush: 'int fflush(void * null_stream)',
  getsockopt:
    'int getsockopt(int fd, int level, int option, void * memory_value, _Inout_ unsigned int * size)',
  free: 'void free(void * null_memory)',
  malloc: 'void * malloc(size_t size)',
  strdup: 'void * strdup(const char * string)',
  memcpy: 'void * memcpy(void * memory_dest, void * text_src, size_t size)',
  strcmp: 'int strcmp(const char * first, const char * second)',
  fputs: 'int fputs(const char * string, void * stream)',
  memcmp: 'int memcmp(void * text_first, void * text_second, size_t size)',
  memset: 'void * memset(void * memory_dest, int byte, size_t size)',
  strlen: 'size_t strlen(const char * string)',
  fread: 'size_t fread(void * memory_dest, size_t width, size_t count, void * stream)',
  fwrite: 'size_t fwrite(void * text_data, size_t width, size_t count, void * stream)',
  fseek: 'int fseek(void * stream, long offset, int whence)',
}

/** Whether `C` has this function from the C library. */
export function isLibc(name: string): name is keyof LibcFunctions {
  return Object.hasOwn(prototypes, name)
}

/** Returns the prototype of a C library function; null for any other name. */
export function libcPrototype(name: string): string | null {
  return isLibc(name) ? prototypes[name] : null
}

/** Binds a function of the C library. */
export function bindLibc(name: keyof LibcFunctions): Callable {
  const libc = platform.isWindows && name === 'getsockopt' ? koffi.load('ws2_32.dll') : library().libc
  const symbol = platform.isWindows && (name === 'fdopen' || name === 'strdup') ? `_${name}` : name
  const callable = libc.func(prototypes[name].replace(name, symbol)) as Callable
  rememberAddress(callable, () => libc.symbol(symbol, 'void') as Pointer)
  return callable
}
