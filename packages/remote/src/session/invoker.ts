import { captureScope, type Scope } from '../common/async-scope.ts'
import { runAs, timedOutEarly } from '../interface/call-context.ts'
import { isServingTraced, traceServing } from '../interface/tracing.ts'
import { warnOfDelivery } from '../protocol/delivery-warning.ts'
import type { Header } from '../protocol/messages.ts'
import type { Maker } from './batch.ts'
import { type Host, IncomingCall, invokeObject, type Task } from './incoming-call.ts'
import type { ReferenceTable } from './references/reference-table.ts'

/** The parts of a link that an {@link Invoker} uses. */
export interface InvokerOptions {
  host: Host
  table: ReferenceTable
  /** Returns the async context of the code that sent the function or object being called. */
  scopeOf: (header: Header) => Scope | undefined
  /** Resolves to the result of another call, for use as a call's target. */
  resultOf: (id: unknown) => Promise<object>
  cast: Maker['cast']
}

/**
 * Finds the target of an incoming call, and invokes its method inside hooks and tracing. It sends no reply.
 */
export class Invoker implements Maker {
  readonly host: Host
  readonly cast: Maker['cast']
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
  make(task: Task): unknown {
    const { header, context } = task
    if (typeof header.ttl === 'number' && header.ttl <= 0 && context.isAwaited) throw timedOutEarly()
    if (header.on !== undefined) return this.#invokeOnResult(task)
    if (header.object === undefined) return this.#invoke(task, null)
    const target = this.#table.object(header.object)
    const invoke = (): unknown => runAs(context, () => this.#invoke(task, target))
    const scope = this.#scopeOf(header)
    return scope ? scope.runInAsyncScope(invoke) : invoke()
  }

  async #invokeOnResult(task: Task): Promise<unknown> {
    const target = await this.#resultOf(task.header.on)
    task.context.checkWanted()
    return this.#invoke(task, target)
  }

  #invoke(task: Task, target: object | null): unknown {
    const invocation = new IncomingCall(task, target, this.#table)
    const isWrapped = target !== null || this.host.hasHooks() || isServingTraced()
    return isWrapped ? this.#invokeWrapped(invocation, target) : this.host.invoke(invocation)
  }

  #invokeWrapped(invocation: IncomingCall, target: object | null): unknown {
    const { context } = invocation
    let isDeferred = false
    const carryOut = (): unknown => {
      if (isDeferred) context.checkWanted()
      const result = target === null ? this.host.invoke(invocation) : invokeObject(target, invocation)
      // Keep the async context that hooks have set, because the result is encoded outside it
      if (Object(result) === result) context.scope = captureScope()
      return result
    }
    const outcome = traceServing(invocation, () => this.host.around(invocation, carryOut))
    isDeferred = true
    return outcome
  }

  notMade({ header, context, isRead }: Task, error?: unknown): void {
    if (isRead) return
    this.#table.decline(header.args)
    if (!context.isAwaited) this.warnOfDroppedCast(error)
  }

  /** Warns of a one-way call that was not executed, because its caller cannot find out. */
  warnOfDroppedCast(reason: unknown): void {
    // Warn once per daemon. Each session has its own host, but they all share `draining`
    warnOfDelivery(this.host.draining, 'A one-way call was not made', reason)
  }

  decline(calls: unknown): void {
    this.#table.decline(calls)
  }
}
