import { currentOrNone } from '../../interface/call-context.ts'
import type { Arguments } from '../../interface/invoke.ts'
import { splitKey } from '../../transport/curve.ts'
import { canReach, type NetworkScope } from '../../transport/network-scope.ts'
import { getUriAddresses, isPyroUri } from '../../transport/uri.ts'
import { markPrivate } from '../argument-copy.ts'
import type { CallOptions, Route } from '../route.ts'
import { sendCall, sendIntrospect } from '../traced-calls.ts'

/** Whether a value is a proxy, so that its calls are forwarded. */
export function isRemoteProxy(value: object): boolean {
  return findBinding(value) !== undefined
}

/**
 * Forwards a call if its target is a proxy, and returns undefined otherwise. The forwarded call shares the
 * deadline of the incoming call, and annotations are passed in both directions.
 */
export function forwardCall(
  target: object,
  method: string,
  args: Arguments,
  options: CallOptions = {},
): Promise<unknown> | undefined {
  const binding = findBinding(target)
  if (!binding) return undefined
  const ahead = options.ahead ?? binding.options.ahead
  const forwardOptions = {
    ...binding.options,
    ...options,
    ...forwardAnnotations(),
    ahead,
    timeout: Number.POSITIVE_INFINITY,
  }
  // Do not forward `introspect` as an ordinary call. The route decides how to introspect, because a Pyro
  // object can have its own method of this name
  if (method === 'introspect') return sendIntrospect(binding.route, forwardOptions)
  return sendCall(binding.route, method, markPrivate(args), forwardOptions).result
}

/**
 * Returns the options that forward the incoming call's annotations, and copy the reply's annotations back.
 */
function forwardAnnotations(): CallOptions {
  const outer = currentOrNone()
  if (!outer) return {}
  const annotationOptions =
    Object.keys(outer.annotations).length > 0 ? { annotations: outer.annotations } : {}
  return { ...annotationOptions, annotated: (each) => void Object.assign(outer.reply.annotations, each) }
}

/** The route and options of a proxy. */
export interface ProxyBinding {
  readonly route: Route
  readonly options: CallOptions
  /**
   * The proxy from which {@link call} or {@link createOnewayProxy} derived this proxy. Holding it here keeps
   * it from being garbage-collected, and thus released, while the derived proxy is in use.
   */
  readonly origin?: object
}
export const proxyBindings = new WeakMap<object, ProxyBinding>()

/** Returns the route and options of a value, if it is a proxy. */
export function findBinding(value: object): ProxyBinding | undefined {
  return proxyBindings.get(value)
}

/** The wire format of a proxy of an interface. With it, the peer connects to the service itself. */
export interface Introduction {
  readonly proxy: string
  readonly wants?: string | undefined
}

/**
 * Returns the {@link Introduction} with which a peer in `scope` can connect to a proxy's service itself.
 * Returns null if the peer could not do that. Its calls must then be forwarded through this process.
 */
export function createIntroduction(proxy: object, scope: NetworkScope): Introduction | null {
  const { route, options } = findBinding(proxy) ?? {}
  const uri = route?.uri
  if (uri === undefined || isPyroUri(uri)) return null
  if (!getUriAddresses(uri).every((each) => canReach(scope, splitKey(each).endpoint))) return null
  return { proxy: uri, wants: options?.wants }
}
