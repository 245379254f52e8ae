import { onCallAbort } from './abort-signals.ts'
import { Cancelled, ServiceNotAvailable } from './errors.ts'
import { setLongTimeout } from './timer.ts'

/**
 * Calls `end` after `time` milliseconds, or when the signal is aborted. Returns a function that removes the
 * timer and the abort listener.
 */
function onTimeoutOrAbort(time: number, signal: AbortSignal | undefined, end: () => void): () => void {
  const timer = setLongTimeout(time, end)
  const removeListener = signal && onCallAbort(signal, end)
  if (signal?.aborted) end()
  return () => {
    clearTimeout(timer)
    removeListener?.()
  }
}

/** Waits for a promise, but rejects if the timeout expires or the signal is aborted first. */
export async function withTimeout<Value>(
  promise: Promise<Value>,
  timeout: number,
  signal: AbortSignal | undefined,
): Promise<Value> {
  const createError = (): Error =>
    signal?.aborted
      ? new Cancelled('The call was cancelled', { cause: signal.reason })
      : new ServiceNotAvailable(`The service could not be reached within ${Math.round(timeout)} ms`)
  let stop: (() => void) | undefined
  const expiry = new Promise<never>((_, reject) => {
    stop = onTimeoutOrAbort(timeout, signal, () => reject(createError()))
  })
  try {
    return await Promise.race([promise, expiry])
  } finally {
    stop?.()
  }
}

/** Resolves after `time` milliseconds, or as soon as the signal is aborted. */
export async function pause(time: number, signal: AbortSignal | undefined): Promise<void> {
  let stop: (() => void) | undefined
  await new Promise<void>((resolve) => {
    stop = onTimeoutOrAbort(time, signal, resolve)
  })
  stop?.()
}
