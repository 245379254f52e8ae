import { platform } from '../../common/platform.ts'
import { koffi, type LibraryHandle } from './koffi.ts'

/**
 * Finds the C library that libczmq uses. On POSIX systems, a process has only one. On Windows, each program
 * and DLL may have its own, and koffi's differs from libczmq's. Memory, `FILE *` streams, errno and
 * environment variables belong to one C library, so libczmq's must be used for them.
 */

/** The C libraries that Windows compilers link with. */
const WINDOWS_RUNTIMES = ['msvcrt.dll', 'ucrtbase.dll']
/** A value that is not a real errno. */
const ERRNO_SENTINEL = 0x636d71

/**
 * Returns the C library of a loaded libczmq. On Windows, it writes a sentinel into each candidate's errno,
 * and checks whether `zmq_errno` returns it.
 */
export function findCLibrary(library: LibraryHandle): LibraryHandle {
  if (!platform.isWindows) return koffi.load(null)
  const read = library.func('int zmq_errno()')
  const found = WINDOWS_RUNTIMES.map((name) => koffi.load(name)).find((runtime) => {
    const place = errnoAddressIn(runtime)
    koffi.encode(place, 'int', ERRNO_SENTINEL)
    const isRead = read() === ERRNO_SENTINEL
    koffi.encode(place, 'int', 0)
    return isRead
  })
  if (!found) throw new Error(`it uses a C runtime other than ${WINDOWS_RUNTIMES.join(' or ')}`)
  return found
}

/** Returns the address of this thread's errno in a Windows C library. */
export function errnoAddressIn(runtime: LibraryHandle): bigint {
  return runtime.func('void *_errno()')() as bigint
}
