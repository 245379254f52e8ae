import { platform } from '../../common/platform.ts'
import { koffi } from '../library/koffi.ts'
import { library } from '../library/library.ts'
import type { Memory, Pointer, Ref } from '../types.ts'
import type { Callable } from './declaration.ts'

/** The C library's functions that are needed for CZMQ's `FILE *` parameters and for freeing fresh memory. */
export interface LibcFunctions {
  /** C: `FILE *fopen(const char *path, const char *mode)`; fresh. */
  fopen(path: string, mode: string): Pointer<'FILE'> | null
  /** C: `FILE *fdopen(int fd, const char *mode)`; fresh; takes fd. */
  fdopen(fd: number, mode: string): Pointer<'FILE'> | null
  /** C: `int fclose(FILE *stream)`; takes stream. */
  fclose(stream: Pointer<'FILE'>): number
  /** C: `int fflush(FILE *stream)`. */
  fflush(stream: Pointer<'FILE'> | null): number
  /**
   * C: `int getsockopt(int fd, int level, int option, void *value, socklen_t *size)`; for an operating system
   * socket, not a ZeroMQ socket.
   */
  getsockopt(fd: number, level: number, option: number, value: Memory, size: Ref<number>): number
  /** C: `void free(void *memory)`; takes memory. */
  free(memory: Pointer): void
}

const prototypes: Record<keyof LibcFunctions, string> = {
  fopen: 'void * fopen(const char * path, const char * mode)',
  fdopen: 'void * fdopen(int fd, const char * mode)',
  fclose: 'int fclose(void * stream)',
  fflush: 'int fflush(void * null_stream)',
  getsockopt:
    'int getsockopt(int fd, int level, int option, void * memory_value, _Inout_ unsigned int * size)',
  free: 'void free(void * memory)',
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
  const { libc } = library()
  if (!platform.isWindows) return libc.func(prototypes[name]) as Callable
  if (name === 'getsockopt') return koffi.load('ws2_32.dll').func(prototypes[name]) as Callable
  return libc.func(prototypes[name].replace('fdopen', '_fdopen')) as Callable
}
