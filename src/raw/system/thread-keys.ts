import { platform } from '../../common/platform.ts'
import { koffi } from '../library/koffi.ts'
import type { Pointer } from '../types.ts'

/**
 * Keys for thread-specific values. When a thread ends, the system calls the key's destructor with that
 * thread's value.
 */
interface ThreadKeys {
  /** Returns null if the process has no key left. */
  create: (destructor: Pointer | null) => number | null
  remove: (key: number) => void
  /** Sets the value for this thread; returns whether that succeeded. */
  set: (key: number, value: Pointer) => boolean
}

/** The pthread implementation. A `pthread_key_t` has 4 bytes on Linux and 8 on macOS. */
const posixKeys: ThreadKeys = {
  create: (destructor) => {
    const key = new BigUint64Array(1)
    const create = koffi.load(null).func('int pthread_key_create(void *, void *)')
    return create(key, destructor) === 0 ? Number(key[0]) : null
  },
  remove: (key) => koffi.load(null).func('int pthread_key_delete(size_t)')(key),
  set: (key, value) => koffi.load(null).func('int pthread_setspecific(size_t, void *)')(key, value) === 0,
}

/**
 * The Windows implementation. It uses fiber-local storage, because thread-local storage has no destructors.
 */
const windowsKeys: ThreadKeys = {
  create: (destructor) => {
    const key = koffi.load('kernel32.dll').func('int FlsAlloc(void *)')(destructor) as number
    return key === -1 ? null : key
  },
  remove: (key) => koffi.load('kernel32.dll').func('int FlsFree(int)')(key),
  set: (key, value) => koffi.load('kernel32.dll').func('int FlsSetValue(int, void *)')(key, value) !== 0,
}

/** The thread-specific keys for this operating system. */
export const threadKeys: ThreadKeys = platform.isWindows ? windowsKeys : posixKeys
