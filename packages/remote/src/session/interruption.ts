const interruptedErrors = new WeakSet<object>()

/** Marks an error as caused by a lost connection or a daemon's shutdown, as opposed to a connect timeout. */
export function markInterrupted<Failure>(error: Failure): Failure {
  if (error instanceof Error) interruptedErrors.add(error)
  return error
}

/**
 * Whether {@link markInterrupted} has marked this error. The call is then worth retrying at the same address,
 * because a new daemon may be listening there.
 */
export function isInterrupted(error: unknown): boolean {
  return interruptedErrors.has(error as object)
}
