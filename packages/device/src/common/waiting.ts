/** Resolves to whether a promise settles within `ms`. Keeps the process alive only while it waits. */
export function settlesWithin(promise: Promise<unknown>, ms: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, ms, false)
    const settle = () => {
      clearTimeout(timer)
      resolve(true)
    }
    promise.then(settle, settle)
  })
}

/** Waits for `promise`, but rejects with the result of `cancelled` as soon as the signal is aborted. */
export function unlessAborted<T>(
  promise: Promise<T>,
  signal: AbortSignal,
  cancelled: () => unknown,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancel = () => reject(cancelled())
    if (signal.aborted) cancel()
    signal.addEventListener('abort', cancel, { once: true })
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', cancel))
  })
}

const abortListeners = new WeakMap<object, Set<() => void>>()

function dispatchAbort(this: AbortSignal): void {
  for (const listener of abortListeners.get(this) ?? []) listener()
}

/**
 * Calls `listener` when a signal is aborted, and returns a function that removes `listener`. All callbacks
 * for a signal share one event listener, because Node.js warns if a signal has more than ten.
 */
export function onAbort(signal: AbortSignal, listener: () => void): () => void {
  const listeners = abortListeners.get(signal) ?? new Set()
  abortListeners.set(signal, listeners.add(listener))
  signal.addEventListener('abort', dispatchAbort)
  return () => {
    listeners.delete(listener)
    if (listeners.size === 0) signal.removeEventListener('abort', dispatchAbort)
  }
}
