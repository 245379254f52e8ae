import type { CallContext } from '../interface/call-context.ts'
import type { Along } from '../interface/call-extensions.ts'
import type { Arguments } from '../interface/invoke.ts'
import type { CallPolicy } from './pending-calls.ts'

/** The target of a call: an interface, an object by reference, or the result of another call. */
export type CallTarget = { interface: string } | { object: number } | { on: number }

/** An outgoing call. */
export interface LinkCall extends Along, CallPolicy {
  target: CallTarget
  method: string
  args: Arguments
  /** The incoming call during which it is made. */
  outer?: CallContext | undefined
  /** Whether it is a batch whose results are not wanted. */
  oneway?: boolean | undefined
}

/** The calls of a batch. */
export interface Batch {
  readonly calls: readonly { method: string; args: Arguments }[]
  /** Whether the calls after a failed one are skipped. */
  readonly stop: boolean
}

/** A call that has started. Other calls can refer to its result by its id. */
export interface StartedCall {
  id: number
  result: Promise<unknown>
}
