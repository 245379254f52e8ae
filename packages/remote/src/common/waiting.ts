import { onAbort } from './abort-signals.ts'
import { Cancelled, ServiceNotAvailable } from './errors.ts'
import { after } from './timer.ts'

/**
 * Calls `end` after `time` milliseconds, or when the signal is aborted. Returns a function that cancels this.
 */
function atEnd(time: number, signal: AbortSignal | undefined, end: () => void): () => void {
  const timer = after(time, end)
  const forget = signal && onAbort(signal, end)
  if (signal?.aborted) end()
  return () => {
    clearTimeout(timer)
    forget?.()
  }
}

/** Waits for a promise, but rejects if the timeout expires or the signal is aborted first. */
export async function limited<Value>(
  promise: Promise<Value>,
  timeout: number,
  signal: AbortSignal | undefined,
): Promise<Value> {
  const failure = (): Error =>
    signal?.aborted
      ? new Cancelled('The call was cancelled', { cause: signal.reason })
      : new ServiceNotAvailable(`The service could not be reached within ${Math.round(timeout)} ms`)
  let stop: (() => void) | undefined
  const over = new Promise<never>((_, reject) => {
    stop = atEnd(timeout, signal, () => reject(failure()))
  })
  try {
    return await Promise.race([promise, over])
  } finally {
    stop?.()
  }
}

/** Resolves after `time` milliseconds, or as soon as the signal is aborted. */
export async function pause(time: number, signal: AbortSignal | undefined): Promise<void> {
  let stop: (() => void) | undefined
  await new Promise<void>((resolve) => {
    stop = atEnd(time, signal, resolve)
  })
  stop?.()
}
