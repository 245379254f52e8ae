import type { Callable } from '../binding/declaration.ts'
import { koffi } from '../library/koffi.ts'
import type { Pointer } from '../types.ts'

/** Native threads on Windows, where a thread is a handle. */
export interface WindowsThreads {
  /**
   * Calls a C function with one pointer argument on a new thread. Returns null if the thread cannot be
   * started.
   */
  start: (address: Pointer | null, argument: Pointer) => bigint | null
  /** Blocks until the thread has ended, by default indefinitely; returns false after the timeout. */
  join: (thread: bigint, milliseconds?: number) => boolean
  /** Closes the thread's handle, and leaves the thread running. */
  detach: (thread: bigint) => void
}

const INFINITE = 0xffff_ffff

let threads: WindowsThreads | undefined

/** Binds the functions on first use. */
export function windowsThreads(): WindowsThreads {
  threads ??= bind()
  return threads
}

function bind(): WindowsThreads {
  const system = koffi.load('kernel32.dll')
  const create: Callable = system.func('void *CreateThread(void *, size_t, void *, void *, uint32_t, void *)')
  const wait: Callable = system.func('uint32_t WaitForSingleObject(void *, uint32_t)')
  const close: Callable = system.func('int CloseHandle(void *)')
  return {
    start: (address, argument) => create(null, 0, address, argument, 0, null) as bigint | null,
    join: (thread, milliseconds = INFINITE) => {
      const hasEnded = wait(thread, milliseconds) === 0
      if (hasEnded) close(thread)
      return hasEnded
    },
    detach: (thread) => void close(thread),
  }
}
