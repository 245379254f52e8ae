import type { Along } from '../interface/call-extensions.ts'
import type { Introspection } from '../interface/introspection.ts'
import type { Arguments } from '../interface/invoke.ts'
import type { Annotated } from './pending-calls.ts'

/** Options of calls. Times are in milliseconds. */
export interface CallOptions extends Along {
  /**
   * How long to wait for a reply; `Infinity` means no limit. Each part of a large attachment restarts the timer. Default:
   * 5000; for callbacks and other references that a caller passed, as long as that caller waits.
   */
  timeout?: number | undefined
  /** Cancels the call, also at the peer. */
  signal?: AbortSignal | undefined
  /** Declares the calls safe to run twice, regardless of the interface's setting. */
  idempotent?: boolean | undefined
  /** How often a call that was not executed is retried, at the same instance or another. Default: 2. */
  retries?: number | undefined
  /**
   * The number of stream items to prefetch. With 0, a generator continues only when the reader requests the next item. Use
   * that for jobs, which would otherwise queue at one worker while others are idle. Default: 256.
   */
  ahead?: number | undefined
  /** Receives what the method has put into `current().reply.annotations`, before the call is settled, and before each item of its stream. */
  annotated?: Annotated | undefined
  /** Receives the peer's address for each attempt, if the call is traced. @internal */
  sentTo?: ((address: string) => void) | undefined
}

/** What can be said about a batch besides. */
export interface BatchOptions extends CallOptions {
  /** Nobody wants to know its results: it is answered before it is carried out. */
  oneway?: boolean | undefined
  /** It stands for a single one-way call, whose caller does not even wait for that reply. */
  isCast?: boolean | undefined
}

/** A call that is made, and what can be called of its result before that has come. */
export interface Sent {
  result: Promise<unknown>
  /** Null where it cannot be told which connection takes the call. */
  pipe: Route | null
}

/** The target of a route, as traces report it. */
export interface Callee {
  /** Empty for an object or function by reference. */
  readonly interface: string
  /** Undefined if it depends on the call. */
  readonly address: string | undefined
}

/** A way to something that can be called. Calls enter it through `traced-calls.ts`. */
export interface Route {
  /** Null if the route only passes its calls to another route. */
  readonly callee: Callee | null
  call(method: string, args: Arguments, options: CallOptions): Sent
  batch(
    calls: readonly { method: string; args: Arguments }[],
    options: BatchOptions,
    stop: boolean,
  ): Promise<unknown>
  /** If the call has to wait, it returns a promise of its delivery. The route itself reports a failure. */
  cast(method: string, args: Arguments, options: CallOptions): Promise<unknown> | undefined
  ping(options: CallOptions): Promise<number>
  introspect(options: CallOptions): Promise<Introspection>
  release(proxy: object): void
  /** What `console.log` shows. */
  readonly label: string
  /** By which others find the same; absent for what is known to one connection alone. */
  readonly uri?: string
  /** Whether it leads to a result that has come: the other side keeps that for the way no longer. */
  readonly isOver?: boolean
}
