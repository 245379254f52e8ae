const interruptedErrors = new WeakSet<object>()

/** Marks an error as caused by a lost connection or a daemon's shutdown, as opposed to a connect timeout. */
export function markInterrupted<Failure>(error: Failure): Failure {
  if (error instanceof Error) interruptedErrors.add(error)
  return error
}

/** Whether a failed call is worth retrying at the same address, because a successor may listen there. */
export function isInterrupted(error: unknown): boolean {
  return interruptedErrors.has(error as object)
}
