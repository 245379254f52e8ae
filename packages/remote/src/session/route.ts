import type { Along } from '../interface/call-extensions.ts'
import type { Introspection } from '../interface/introspection.ts'
import type { Arguments } from '../interface/invoke.ts'
import type { Annotated } from './pending-calls.ts'

/** Options of calls. Times are in milliseconds. */
export interface CallOptions extends Along {
  /**
   * How long to wait for a reply; `Infinity` means no limit. Each part of a large attachment restarts the
   * timer. Default: 5000; for callbacks and other references that a caller passed, as long as that caller
   * waits.
   */
  timeout?: number | undefined
  /** Cancels the call, also at the peer. */
  signal?: AbortSignal | undefined
  /** Declares the calls safe to run twice, regardless of the interface's setting. */
  idempotent?: boolean | undefined
  /** How often a call that was not executed is retried, at the same instance or another. Default: 2. */
  retries?: number | undefined
  /**
   * The number of stream items to prefetch. With 0, a generator continues only when the reader requests the
   * next item. Use that for jobs, which would otherwise queue at one worker while others are idle. Default:
   * 256.
   */
  ahead?: number | undefined
  /**
   * Receives the values that the method has put into `current().reply.annotations`. It is called before the
   * call settles, and before each item of its stream.
   */
  annotated?: Annotated | undefined
  /** Receives the peer's address for each attempt, if the call is traced. @internal */
  sentTo?: ((address: string) => void) | undefined
}

/** The additional options of a batch. */
export interface BatchOptions extends CallOptions {
  /** Whether the results are not wanted. The daemon then replies before it executes the batch. */
  oneway?: boolean | undefined
  /** Whether the batch wraps a single one-way call, whose caller does not even wait for that reply. */
  isCast?: boolean | undefined
}

/** A call's result, and a route for calling methods of that result before it has arrived. */
export interface RoutedCall {
  result: Promise<unknown>
  /** Null if it is not yet known which connection takes the call. */
  pipe: Route | null
}

/** The target of a route, as traces report it. */
export interface Callee {
  /** Empty for an object or function by reference. */
  readonly interface: string
  /** Undefined if it depends on the call. */
  readonly address: string | undefined
}

/** The path from a proxy to its target. Calls enter it through `traced-calls.ts`. */
export interface Route {
  /** Null if the route only passes its calls to another route. */
  readonly callee: Callee | null
  call(method: string, args: Arguments, options: CallOptions): RoutedCall
  batch(
    calls: readonly { method: string; args: Arguments }[],
    options: BatchOptions,
    stop: boolean,
  ): Promise<unknown>
  /**
   * Sends a one-way call. If the call has to wait, it returns a promise of its delivery. The route itself
   * reports a failure.
   */
  cast(method: string, args: Arguments, options: CallOptions): Promise<unknown> | undefined
  ping(options: CallOptions): Promise<number>
  introspect(options: CallOptions): Promise<Introspection>
  release(proxy: object): void
  /** The text that `console.log` shows for the proxy. */
  readonly label: string
  /**
   * The URI with which others can reach the same target; absent if the target exists only on one connection.
   */
  readonly uri?: string
  /**
   * Whether the route leads to the result of a call whose reply has already arrived. The route can no longer
   * be used then, because the peer may have discarded that result.
   */
  readonly hasResult?: boolean
}
