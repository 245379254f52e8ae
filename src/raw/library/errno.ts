import { platform } from '../../common/platform.ts'
import { errnoAddressIn } from './c-library.ts'
import { koffi } from './koffi.ts'
import { library } from './library.ts'

let cachedAddress: bigint | undefined

/**
 * Returns the address of this thread's errno in libczmq's C library. Only Windows needs it: there, koffi uses
 * a different C library with a separate errno.
 */
function errnoAddress(): bigint {
  cachedAddress ??= errnoAddressIn(library().libc)
  return cachedAddress
}

/** Returns the `errno` of this thread's last C call. */
export const lastErrno: () => number = platform.isWindows
  ? () => koffi.decode(errnoAddress(), 'int') as number
  : koffi.errno

/** Sets `errno`, so that {@link lastErrno} returns this value. */
export const setErrno: (value: number) => void = platform.isWindows
  ? (value) => koffi.encode(errnoAddress(), 'int', value)
  : koffi.errno

/** Runs `call` and then restores `errno`, so that the error of an earlier C call can still be read. */
export function preserveErrno(call: () => void): void {
  const errno = lastErrno()
  call()
  setErrno(errno)
}
