import { executionAsyncResource } from 'node:async_hooks'
import { isMainThread } from 'node:worker_threads'
import { unconfiguredAddon } from '../library/addon.ts'

/**
 * Why the process exits. Signals are noticed without a listener of our own: that would keep them from killing the
 * process, and packages such as signal-exit count the listeners.
 */

/** Bun and Deno do not listen to signals with libuv, and may exit without the handlers of the C library. */
export const isNode: boolean = !process.versions.bun && !process.versions.deno

let isWatching = false
let hasTerminationSignal = false
let fatalError: { readonly error: unknown } | null = null
let isAbnormal = false

/** Starts to note terminating signals and uncaught errors, in the main thread. */
export function watchExitCauses(): void {
  if (isWatching || !isMainThread) return
  isWatching = true
  // Node forgets a signal together with its last listener, as after `process.once`
  process.prependListener('removeListener' as 'warning', (name: unknown) => {
    if (name === 'SIGINT' || name === 'SIGTERM') noteSignals()
  })
  process.on('uncaughtExceptionMonitor', (error) => {
    const isHandled =
      process.listenerCount('uncaughtException') > 0 || process.hasUncaughtExceptionCaptureCallback()
    fatalError = isHandled ? null : { error }
  })
}

function noteSignals(): void {
  hasTerminationSignal ||= isInSignalListener() || (isNode && unconfiguredAddon()?.wasAskedToEnd() === true)
}

function isInSignalListener(): boolean {
  return (executionAsyncResource() as object | undefined)?.constructor?.name === 'Signal'
}

/** Called by the `exit` listener, before anything is closed. */
export function noteExit(code: unknown): void {
  if (!isMainThread) return
  if (process.listenerCount('SIGINT') + process.listenerCount('SIGTERM') > 0) noteSignals()
  isAbnormal = hasTerminationSignal || isInSignalListener() || fatalError !== null || Number(code ?? 0) !== 0
}

/** Whether the process is exiting after a failure or a terminating signal. */
export function isAbnormalExit(): boolean {
  return isAbnormal
}

/** Returns, once, the uncaught error that Node prints only after the `exit` listeners. */
export function takeFatalError(): { readonly error: unknown } | null {
  const taken = fatalError
  fatalError = null
  return taken
}
