// The errors for tasks that were cancelled or timed out.

/** Creates a `TimeoutError`, the same kind of error that `AbortSignal.timeout` uses. */
export function createTimeoutError(milliseconds: number): DOMException {
  return new DOMException(`The task ran longer than its timeout of ${milliseconds} ms`, 'TimeoutError')
}

export function createLoadTimeoutError(task: string, milliseconds: number): DOMException {
  const advice = 'Load it with the setup option, which has no time limit'
  return new DOMException(`Loading ${task} took longer than ${milliseconds} ms. ${advice}`, 'TimeoutError')
}

/** Returns the error to reject with when a signal is aborted. */
export function getAbortReason(signal: AbortSignal): unknown {
  return signal.reason ?? new DOMException('The task was aborted', 'AbortError')
}

/**
 * Returns a copy of an abort reason with a `cause` added. The cause tells the caller that the engine was
 * killed and lost its variables. The reason is copied because other tasks may share it. A reason that is not
 * an error is returned unchanged.
 */
export function withCause(reason: unknown, cause: Error): unknown {
  if (reason instanceof DOMException) return new DOMException(reason.message, { name: reason.name, cause })
  if (!(reason instanceof Error)) return reason
  const hidden = (value: unknown) => ({ value, writable: true, configurable: true })
  // `stack` is an accessor that does not work on a copy
  const own = { stack: hidden(reason.stack), cause: hidden(cause) }
  return Object.create(Object.getPrototypeOf(reason), { ...Object.getOwnPropertyDescriptors(reason), ...own })
}
