import { type AsyncScope, captureScope } from '../common/async-scope.ts'
import { createEarlyTimeout, runInCall } from '../interface/call-context.ts'
import { hasServeSubscribers, traceIncomingCall } from '../interface/tracing.ts'
import { warnOfFailedDelivery } from '../protocol/delivery-warning.ts'
import type { Header } from '../protocol/messages.ts'
import type { CallExecutor } from './batch.ts'
import { type CallHost, IncomingCall, invokeObject, type ReceivedCall } from './incoming-call.ts'
import type { ReferenceTable } from './references/reference-table.ts'

/** The parts of a link that an {@link Invoker} uses. */
export interface InvokerOptions {
  host: CallHost
  table: ReferenceTable
  /** Returns the async context of the code that sent the function or object being called. */
  scopeOf: (header: Header) => AsyncScope | undefined
  /** Resolves to the result of another call, for use as a call's target. */
  resultOf: (id: unknown) => Promise<object>
  cast: CallExecutor['cast']
}

/**
 * Finds the target of an incoming call, and invokes its method inside hooks and tracing. It sends no reply.
 */
export class Invoker implements CallExecutor {
  readonly host: CallHost
  readonly cast: CallExecutor['cast']
  readonly #table: ReferenceTable
  readonly #scopeOf: InvokerOptions['scopeOf']
  readonly #resultOf: InvokerOptions['resultOf']

  constructor({ host, table, scopeOf, resultOf, cast }: InvokerOptions) {
    this.host = host
    this.cast = cast
    this.#table = table
    this.#scopeOf = scopeOf
    this.#resultOf = resultOf
  }

  /** Executes a call, and returns its result or a promise of it. It must run in the call's context. */
  execute(received: ReceivedCall): unknown {
    const { header, context } = received
    if (typeof header.ttl === 'number' && header.ttl <= 0 && context.isAwaited) throw createEarlyTimeout()
    if (header.on !== undefined) return this.#invokeOnResult(received)
    if (header.object === undefined) return this.#invokeTarget(received, null)
    const target = this.#table.getExported(header.object)
    const invoke = (): unknown => runInCall(context, () => this.#invokeTarget(received, target))
    const scope = this.#scopeOf(header)
    return scope ? scope.runInAsyncScope(invoke) : invoke()
  }

  async #invokeOnResult(received: ReceivedCall): Promise<unknown> {
    const target = await this.#resultOf(received.header.on)
    received.context.checkWanted()
    return this.#invokeTarget(received, target)
  }

  #invokeTarget(received: ReceivedCall, target: object | null): unknown {
    const invocation = new IncomingCall(received, target, this.#table)
    const isWrapped = target !== null || this.host.hasHooks() || hasServeSubscribers()
    return isWrapped ? this.#invokeWrapped(invocation, target) : this.host.invokeInterface(invocation)
  }

  #invokeWrapped(invocation: IncomingCall, target: object | null): unknown {
    const { context } = invocation
    let isDeferred = false
    const execute = (): unknown => {
      if (isDeferred) context.checkWanted()
      const result =
        target === null ? this.host.invokeInterface(invocation) : invokeObject(target, invocation)
      // Save the current async context, which hooks may have changed. The result is encoded later, outside
      // the hooks, and needs that context then
      if (Object(result) === result) context.scope = captureScope()
      return result
    }
    const outcome = traceIncomingCall(invocation, () => this.host.runHooks(invocation, execute))
    isDeferred = true
    return outcome
  }

  cleanUpFailedCall({ header, context, isDecoded }: ReceivedCall, error?: unknown): void {
    if (isDecoded) return
    this.#table.releaseUnread(header.args)
    if (!context.isAwaited) this.warnOfDroppedCast(error)
  }

  /**
   * Emits a local warning for a one-way call that was not executed. Such a call has no reply that could
   * report the error.
   */
  warnOfDroppedCast(reason: unknown): void {
    // Warnings are rate-limited per object in the first argument. Pass `draining`, which all sessions of a
    // daemon share, so that the limit applies to the whole daemon. `host` differs for each session
    warnOfFailedDelivery(this.host.draining, 'A one-way call was not executed', reason)
  }

  releaseUnread(calls: unknown): void {
    this.#table.releaseUnread(calls)
  }
}
