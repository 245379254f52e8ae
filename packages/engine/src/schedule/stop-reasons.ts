// Why a task has no result though nothing went wrong in it.

/** As `AbortSignal.timeout` gives. */
export function timeoutError(milliseconds: number): DOMException {
  return new DOMException(`The task ran longer than its timeout of ${milliseconds} ms`, 'TimeoutError')
}

export function loadTimeoutError(task: string, milliseconds: number): DOMException {
  const advice = 'Load it with the option setup, which has no time limit'
  return new DOMException(`Loading ${task} took longer than ${milliseconds} ms. ${advice}`, 'TimeoutError')
}

/** What an aborted signal rejects with. */
export function abortReason(signal: AbortSignal): unknown {
  return signal.reason ?? new DOMException('The task was aborted', 'AbortError')
}

/**
 * The same reason, with what its caller should know besides: that the engine had to be killed, and its variables are gone. It is a copy,
 * because other tasks may be stopped for the same reason. What is not an error cannot have a cause.
 */
export function withCause(reason: unknown, cause: Error): unknown {
  if (reason instanceof DOMException) return new DOMException(reason.message, { name: reason.name, cause })
  if (!(reason instanceof Error)) return reason
  const hidden = (value: unknown) => ({ value, writable: true, configurable: true })
  // In newer versions of Node.js the stack is an accessor, which copies do not have
  const own = { stack: hidden(reason.stack), cause: hidden(cause) }
  return Object.create(Object.getPrototypeOf(reason), { ...Object.getOwnPropertyDescriptors(reason), ...own })
}
