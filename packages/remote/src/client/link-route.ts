import { anySignal } from '../common/abort-signals.ts'
import { scoped } from '../common/async-scope.ts'
import { currentOrNone } from '../interface/call-context.ts'
import type { Introspection } from '../interface/introspection.ts'
import type { Arguments } from '../interface/invoke.ts'
import { asCalled, isRefusal } from '../protocol/error-codec.ts'
import type { Link } from '../session/link.ts'
import type { Batch, Call, Made, Target } from '../session/outgoing-call.ts'
import { retryOf } from '../session/reply.ts'
import type { BatchOptions, Callee, CallOptions, Route, Sent } from '../session/route.ts'

const TIMEOUT = 5000

/**
 * Creates an outgoing call from its options. While an incoming call runs, its nested calls inherit its
 * deadline and signal. Calls made after it has ended do not.
 */
export function callOf(target: Target, method: string, args: Arguments, options: BatchOptions): Call {
  const { timeout, signal, idempotent = false, annotations, token, wants } = options
  const { trace, correlationId, annotated, ahead, oneway, isCast } = options
  const outer = currentOrNone()
  const call: Call = {
    target,
    method,
    args,
    idempotent,
    annotations,
    token,
    wants,
    trace,
    correlationId,
    timeout: timeout ?? TIMEOUT,
    signal,
    elsewhere: undefined,
    hurried: undefined,
    inSession: undefined,
    recover: undefined,
    references: undefined,
    annotated: annotated && scoped(annotated),
    ahead,
    oneway,
    isCast,
    outer,
  }
  if (!outer || outer.isOver || outer.isOneway || isCast) return call
  // Without an explicit timeout, a nested call may take as long as the outer caller waits
  const own = timeout ?? (outer.isAwaited ? Number.POSITIVE_INFINITY : TIMEOUT)
  call.timeout = Math.min(own, outer.remaining)
  call.signal = both(signal, outer.signal)
  return call
}

function both(one: AbortSignal | undefined, other: AbortSignal): AbortSignal {
  return one ? anySignal(one, other) : other
}

/**
 * Wraps a one-way call that has no connection in a batch. The daemon confirms a batch before it executes it,
 * so the batch can be resent like any call.
 */
export function asOnewayBatch(
  method: string,
  args: Arguments,
  options: CallOptions,
): { once: BatchOptions; batch: Batch } {
  const once = { ...options, oneway: true, isCast: true, idempotent: false }
  return { once, batch: { calls: [{ method, args }], stop: false } }
}

/** A route to a target on one link: an object by reference, or the result of a call. */
export class LinkRoute implements Route {
  protected readonly link: Link
  protected readonly target: Target

  constructor(link: Link, target: Target) {
    this.link = link
    this.target = target
  }

  get label(): string {
    return 'object'
  }

  get callee(): Callee {
    return { interface: '', address: this.link.address }
  }

  get isOver(): boolean {
    return 'on' in this.target && !this.link.calls.has(this.target.on)
  }

  call(method: string, args: Arguments, options: CallOptions): Sent {
    const call = callOf(this.target, method, args, options)
    const { id, result } = 'on' in this.target ? this.#callOnResult(call) : this.link.call(call)
    return { result, pipe: new LinkRoute(this.link, { on: id }) }
  }

  /**
   * Calls a method of a pending result. If the daemon refuses the first call, it also refuses this one, which
   * then follows the first call to its next attempt, with its streams.
   */
  #callOnResult(call: Call): Made {
    let made: Made | undefined
    const recover = (error: unknown): Promise<unknown> => {
      const isRepeatable = isRefusal(error) && call.references?.isIntact !== false
      const retry = isRepeatable && made ? retryOf(made.result) : undefined
      return retry ? retry() : asCalled(error)
    }
    call.recover = recover
    made = this.link.call(call)
    return made
  }

  batch(
    calls: readonly { method: string; args: Arguments }[],
    options: CallOptions,
    stop: boolean,
  ): Promise<unknown> {
    return this.link.call(callOf(this.target, '', [], options), { calls, stop }).result
  }

  cast(method: string, args: Arguments, options: CallOptions): Promise<unknown> | undefined {
    return void this.link.cast(callOf(this.target, method, args, options))
  }

  ping({ timeout = TIMEOUT }: CallOptions): Promise<number> {
    return this.link.ping(timeout)
  }

  introspect(options: CallOptions): Promise<Introspection> {
    return this.call('introspect', [], options).result as Promise<Introspection>
  }

  release(proxy: object): void {
    this.link.table.releaseStub(proxy)
  }
}
