import type { Arguments } from '../interface/invoke.ts'
import type { Link } from '../session/link.ts'
import { Reply } from '../session/reply.ts'
import type { CallOptions, Route, Sent } from '../session/route.ts'
import { LinkRoute } from './link-route.ts'
import { makeFunction, makeProxy } from './proxy.ts'

/** What a reference becomes at the side that receives it: a function, or a proxy of an object. */
export function stubFor(link: Link, id: number, kind: 'function' | 'object'): object {
  return stubBy(new LinkRoute(link, { object: id }), kind)
}

/** {@link stubFor} at a daemon. */
export function listenerFor(link: Link, id: number, kind: 'function' | 'object'): object {
  return stubBy(new ListenerRoute(link, { object: id }), kind)
}

function stubBy(route: Route, kind: 'function' | 'object'): object {
  return kind === 'object' ? makeProxy(route, {}, true) : makeFunction(route, {})
}

/**
 * A way to what a client wants to be told by. Services often want no answer, and their types say that there is none: so a call that nobody
 * waits for must not end the process when the client has gone.
 */
class ListenerRoute extends LinkRoute {
  override call(method: string, args: Arguments, options: CallOptions): Sent {
    const { result, pipe } = super.call(method, args, options)
    return { result: Reply.optional(result), pipe }
  }

  protected override castLater(): void {
    // A client that has disconnected may never return, and the service must not keep its notifications
  }
}
