const interrupted = new WeakSet<object>()

/** Notes that a call has failed because its connection or its daemon went away, and not because it has waited for one in vain. */
export function markInterrupted<Failure>(error: Failure): Failure {
  if (error instanceof Error) interrupted.add(error)
  return error
}

/** Whether a call has failed so that it is worth making again at the same address: a successor may listen there. */
export function isInterrupted(error: unknown): boolean {
  return interrupted.has(error as object)
}
