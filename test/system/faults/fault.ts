/** A fault, the guarantee that applies to it, and a check of that guarantee. */
export interface Fault {
  readonly name: string
  readonly promised: string
  /**
   * Resolves to the observations. Throws if the guarantee was broken, or {@link UnsupportedFault} if the fault
   * cannot be injected here.
   */
  readonly run: (extent: RunSize) => Promise<string>
}

/** The size of a run: the tests use the short form, and `npm test -- faults` the long one. */
export interface RunSize {
  readonly long: boolean
}

/** The error for a fault that cannot be injected on this machine. */
export class UnsupportedFault extends Error {}

/** Milliseconds after which a step counts as hung, even on a busy machine. */
export const DEADLINE_MS = 60_000

/**
 * Rejects if a promise is not settled by the deadline. `what` describes it in the error, and is called only
 * then.
 */
export async function withDeadline<T>(what: string | (() => string), promise: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    const fail = () =>
      reject(new Error(`pending for ${DEADLINE_MS} ms: ${typeof what === 'string' ? what : what()}`))
    timer = setTimeout(fail, DEADLINE_MS)
  })
  return Promise.race([promise, late]).finally(() => clearTimeout(timer))
}
