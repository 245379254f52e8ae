import { flag } from '../common/arguments.ts'
import { C } from '../raw/index.ts'
import { catchInterrupts as startCatching } from '../raw/io/interrupts.ts'

/**
 * Whether CZMQ was interrupted: by {@link setInterrupted}, or by a signal after {@link catchInterrupts}.
 *
 * C: `zsys_interrupted`
 */
export function interrupted(): boolean {
  return C.zsys_interrupted !== 0
}

/**
 * Sets or clears CZMQ's interrupt flag, for all threads. While it is set, `zpoller.wait` and loops return
 * immediately.
 *
 * C: `zsys_interrupted`, `zctx_interrupted`
 */
export function setInterrupted(interrupted: boolean): void {
  const value = flag('interrupted', interrupted)
  C.zsys_interrupted = value
  C.zctx_interrupted = value
}

/**
 * Makes Ctrl-C (SIGINT) and SIGTERM set {@link interrupted} instead of killing the process. The flag is set
 * immediately, even while the program blocks, and the signal ends the waiting call. If no call is waiting, it
 * ends the next wait in a namespace function, unless the program has read the flag by then. In a worker
 * thread, this function does nothing.
 *
 * Signal listeners are still called. Without the addon, a program that has listeners for these signals sees
 * the flag only after the event loop has run.
 *
 * C: `zsys_catch_interrupts`
 * @returns A function that undoes this call. It does not reset {@link interrupted}.
 */
export function catchInterrupts(): () => void {
  return startCatching()
}
