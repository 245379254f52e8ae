import { anySignal } from '../common/abort-signals.ts'
import { bindToScope } from '../common/async-scope.ts'
import { currentOrNone } from '../interface/call-context.ts'
import type { Introspection } from '../interface/introspection.ts'
import type { Arguments } from '../interface/invoke.ts'
import { isRefusal, rejectWithCallerStack } from '../protocol/error-codec.ts'
import type { Link } from '../session/link.ts'
import type { Batch, CallTarget, LinkCall, StartedCall } from '../session/outgoing-call.ts'
import { retryOf } from '../session/reply.ts'
import type { BatchOptions, Callee, CallOptions, Route, RoutedCall } from '../session/route.ts'

const DEFAULT_TIMEOUT_MS = 5000

/**
 * Creates an outgoing call from its options. While an incoming call runs, its nested calls inherit its
 * deadline and signal. Calls made after it has ended do not.
 */
export function createLinkCall(
  target: CallTarget,
  method: string,
  args: Arguments,
  options: BatchOptions,
): LinkCall {
  const { timeout, signal, idempotent = false, annotations, token, wants } = options
  const { trace, correlationId, annotated, ahead, oneway, isCast } = options
  const outer = currentOrNone()
  const call: LinkCall = {
    target,
    method,
    args,
    idempotent,
    annotations,
    token,
    wants,
    trace,
    correlationId,
    timeout: timeout ?? DEFAULT_TIMEOUT_MS,
    signal,
    canUseOthers: undefined,
    shouldRedirect: undefined,
    inSession: undefined,
    recover: undefined,
    references: undefined,
    annotated: annotated && bindToScope(annotated),
    ahead,
    oneway,
    isCast,
    outer,
  }
  if (!outer || outer.isOver || outer.isOneway || isCast) return call
  // Without an explicit timeout, a nested call may take as long as the outer caller waits
  const own = timeout ?? (outer.isAwaited ? Number.POSITIVE_INFINITY : DEFAULT_TIMEOUT_MS)
  call.timeout = Math.min(own, outer.remaining)
  call.signal = combineSignals(signal, outer.signal)
  return call
}

function combineSignals(one: AbortSignal | undefined, other: AbortSignal): AbortSignal {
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
  protected readonly target: CallTarget

  constructor(link: Link, target: CallTarget) {
    this.link = link
    this.target = target
  }

  get label(): string {
    return 'object'
  }

  get callee(): Callee {
    return { interface: '', address: this.link.address }
  }

  get hasResult(): boolean {
    return 'on' in this.target && !this.link.pendingCalls.has(this.target.on)
  }

  call(method: string, args: Arguments, options: CallOptions): RoutedCall {
    const call = createLinkCall(this.target, method, args, options)
    const { id, result } = 'on' in this.target ? this.#callOnResult(call) : this.link.startCall(call)
    return { result, pipe: new LinkRoute(this.link, { on: id }) }
  }

  /**
   * Calls a method on the pending result of an earlier call. If the daemon refuses the earlier call, it also
   * refuses this one. This call is then sent again, with its streams, after the earlier call's next attempt.
   */
  #callOnResult(call: LinkCall): StartedCall {
    let started: StartedCall | undefined
    const recover = (error: unknown): Promise<unknown> => {
      const isRepeatable = isRefusal(error) && call.references?.canResend !== false
      const retry = isRepeatable && started ? retryOf(started.result) : undefined
      return retry ? retry() : rejectWithCallerStack(error)
    }
    call.recover = recover
    started = this.link.startCall(call)
    return started
  }

  batch(
    calls: readonly { method: string; args: Arguments }[],
    options: CallOptions,
    stop: boolean,
  ): Promise<unknown> {
    return this.link.startCall(createLinkCall(this.target, '', [], options), { calls, stop }).result
  }

  cast(method: string, args: Arguments, options: CallOptions): Promise<unknown> | undefined {
    return void this.link.cast(createLinkCall(this.target, method, args, options))
  }

  ping({ timeout = DEFAULT_TIMEOUT_MS }: CallOptions): Promise<number> {
    return this.link.ping(timeout)
  }

  introspect(options: CallOptions): Promise<Introspection> {
    return this.call('introspect', [], options).result as Promise<Introspection>
  }

  release(proxy: object): void {
    this.link.table.releaseStub(proxy)
  }
}
