/** What goes wrong, what is promised then, and how to see whether it is kept. */
export interface Fault {
  readonly name: string
  readonly promised: string
  /** Answers what was seen; throws when the promise was broken, {@link Impossible} when the fault cannot be made here. */
  readonly run: (extent: Extent) => Promise<string>
}

/** How much is done: `npm test` does the short form, `npm run faults` the long one. */
export interface Extent {
  readonly long: boolean
}

/** A fault that this machine cannot make, and why. */
export class Impossible extends Error {}

/** Far more than anything takes on a busy machine: what is not there by then never comes. */
export const DEADLINE = 60_000

/** Rejects where a promise is not settled in time: nothing may be pending for ever. `what` is asked then. */
export async function settled<T>(what: string | (() => string), promise: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    const fail = () =>
      reject(new Error(`pending for ${DEADLINE} ms: ${typeof what === 'string' ? what : what()}`))
    timer = setTimeout(fail, DEADLINE)
  })
  return Promise.race([promise, late]).finally(() => clearTimeout(timer))
}
