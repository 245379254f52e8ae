import { flag } from '../common/arguments.ts'
import { C } from '../raw/index.ts'

/**
 * Whether CZMQ was interrupted: by {@link setInterrupted}, or by a signal after {@link catchInterrupts}.
 *
 * C: `zsys_interrupted`
 */
export function interrupted(): boolean {
  return C.zsys_interrupted !== 0
}

/**
 * Sets or clears CZMQ's interrupt flag, for all threads. While it is set, `zpoller.wait` and loops return immediately.
 *
 * C: `zsys_interrupted`, `zctx_interrupted`
 */
export function setInterrupted(interrupted: boolean): void {
  const value = flag('interrupted', interrupted)
  C.zsys_interrupted = value
  C.zctx_interrupted = value
}

/**
 * Makes Ctrl-C (SIGINT) and SIGTERM interrupt CZMQ instead of killing the process, for programs that check {@link interrupted}
 * or wait with `zpoller`. It uses Node's signal listeners, so it works only in the main thread, and takes effect between C
 * calls.
 *
 * C: `zsys_catch_interrupts`
 * @returns A function that removes the listeners. It does not reset {@link interrupted}.
 */
export function catchInterrupts(): () => void {
  const stop = () => setInterrupted(true)
  for (const signal of SIGNALS) process.on(signal, stop)
  return () => {
    for (const signal of SIGNALS) process.off(signal, stop)
  }
}

const SIGNALS = ['SIGINT', 'SIGTERM'] as const
