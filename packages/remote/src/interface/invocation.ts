import type { CallContext } from './call-context.ts'
import type { Arguments } from './invoke.ts'

/** An incoming call. */
export interface Invocation {
  /** The interface that is called; null for an object or function by reference. */
  readonly interface: string | null
  /** The name of the method. */
  readonly method: string
  /** The arguments, by position or by name. */
  readonly args: Arguments
  /** The call's caller, signal and annotations. */
  readonly context: CallContext
  /** The version of the interface that the caller wants. */
  readonly wants?: string | undefined
  /** The number of stream items that the caller wants prefetched. Needed to forward the call. */
  readonly ahead?: number | undefined
}

/** A hook that wraps every incoming call. `next` runs the next hook, or the method. */
export type Hook = (call: Invocation, next: () => unknown) => unknown
