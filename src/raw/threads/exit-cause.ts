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
  const hasFailed = fatalError !== null || Number(code ?? 0) !== 0
  isAbnormal = hasFailed || hasTerminationSignal || isInSignalListener() || isForcedByNode()
}

/** The stack frame of `process.exit`, followed by its caller in `cluster` or in the test runner. */
const FORCED_EXIT = /node:internal\/process\/per_thread.*\n.*node:internal\/(?:cluster|test_runner)\//
const STACK_FRAMES = 50

/**
 * Whether Node itself has called `process.exit(0)`: in a worker of `cluster` whose primary has exited, or for
 * `--test-force-exit`. Only the stack shows that.
 */
function isForcedByNode(): boolean {
  const { stackTraceLimit, prepareStackTrace } = Error
  Reflect.set(Error, 'stackTraceLimit', STACK_FRAMES)
  // The program's own function may use another format, or throw
  Reflect.set(Error, 'prepareStackTrace', undefined)
  const { stack } = new Error()
  Reflect.set(Error, 'prepareStackTrace', prepareStackTrace)
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit)
  return FORCED_EXIT.test(String(stack))
}

/** Whether the process is exiting after a failure or a terminating signal, or because Node forces it. */
export function isAbnormalExit(): boolean {
  return isAbnormal
}

/** Returns, once, the uncaught error that Node prints only after the `exit` listeners. */
export function takeFatalError(): { readonly error: unknown } | null {
  const taken = fatalError
  fatalError = null
  return taken
}
