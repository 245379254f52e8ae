import type { Arguments } from '../interface/invoke.ts'
import type { Link, LinkOptions } from '../session/link.ts'
import type { Batch } from '../session/outgoing-call.ts'
import { connectionClosed } from '../session/pending-calls.ts'
import { Reply } from '../session/reply.ts'
import type { BatchOptions, CallOptions, Route, Sent } from '../session/route.ts'
import { asOnewayBatch, callOf, LinkRoute } from './link-route.ts'
import type { Outbox } from './outbox.ts'
import { makeFunction, makeProxy } from './proxy.ts'

/** Makes what a reference becomes at a client: a function, or a proxy of an object. */
export function stubsWith(outbox: Outbox): LinkOptions['stub'] {
  return (link, id, kind) => stubBy(new ObjectRoute(link, id, outbox), kind)
}

/** What a reference becomes at a daemon. */
export function listenerFor(link: Link, id: number, kind: 'function' | 'object'): object {
  return stubBy(new ListenerRoute(link, { object: id }), kind)
}

function stubBy(route: Route, kind: 'function' | 'object'): object {
  return kind === 'object' ? makeProxy(route, {}, true) : makeFunction(route, {})
}

/** A way to what a service has given to a client. One-way calls wait for a lost connection. */
class ObjectRoute extends LinkRoute {
  readonly #outbox: Outbox

  constructor(link: Link, id: number, outbox: Outbox) {
    super(link, { object: id })
    this.#outbox = outbox
  }

  override batch(calls: Batch['calls'], options: BatchOptions, stop: boolean): Promise<unknown> {
    const result = super.batch(calls, options, stop)
    if (options.oneway) this.#outbox.add(result)
    return result
  }

  override cast(method: string, args: Arguments, options: CallOptions): Promise<unknown> | undefined {
    const { link, target } = this
    if (link.ended) return this.#outbox.addCast(Promise.reject(connectionClosed()))
    if (link.cast(callOf(target, method, args, options))) return undefined
    const { once, batch } = asOnewayBatch(method, args, options)
    return this.#outbox.addCast(link.start(callOf(target, '', [], once), batch).result)
  }
}

/**
 * A way to what a client wants to be told by. Services often want no answer, and their types say that there is none: so a call that nobody
 * waits for must not end the process when the client has gone. A client that has disconnected may never return, so one-way calls are not kept for it.
 */
class ListenerRoute extends LinkRoute {
  override call(method: string, args: Arguments, options: CallOptions): Sent {
    const { result, pipe } = super.call(method, args, options)
    return { result: Reply.optional(result), pipe }
  }
}
