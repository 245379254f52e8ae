import { currentOrNone } from '../../interface/call-context.ts'
import type { Arguments } from '../../interface/invoke.ts'
import { splitKey } from '../../transport/curve.ts'
import { type NetworkScope, reaches } from '../../transport/network-scope.ts'
import { addressesOf, isPyroUri } from '../../transport/uri.ts'
import type { CallOptions, Route } from '../route.ts'
import { sendCall, sendIntrospect } from '../traced-calls.ts'

/** Whether something is another one's, so that its calls are passed on. */
export function isElsewhere(value: object): boolean {
  return boundIfAny(value) !== undefined
}

/**
 * Passes on a call of what is another one's; undefined when it is not. It has as much time as the call that it is part of, and what goes along with
 * that and its answer.
 */
export function passOn(
  target: object,
  method: string,
  args: Arguments,
  options: CallOptions = {},
): Promise<unknown> | undefined {
  const way = boundIfAny(target)
  if (!way) return undefined
  const ahead = options.ahead ?? way.options.ahead
  const all = { ...way.options, ...options, ...annotations(), ahead, timeout: Number.POSITIVE_INFINITY }
  // A Pyro object can have a method of this name
  if (method === 'introspect') return sendIntrospect(way.route, all)
  return sendCall(way.route, method, args, all).result
}

/** Those of the call that is passed on, and where those of the answer go. */
function annotations(): CallOptions {
  const outer = currentOrNone()
  if (!outer) return {}
  const given = Object.keys(outer.annotations).length > 0 ? { annotations: outer.annotations } : {}
  return { ...given, annotated: (each) => void Object.assign(outer.reply.annotations, each) }
}

/** What is behind a proxy. */
export interface Bound {
  readonly route: Route
  readonly options: CallOptions
  /** What {@link call} or {@link onewayProxy} has made it of: that must not be released while it is used. */
  readonly origin?: object
}
export const bound = new WeakMap<object, Bound>()

/** What is behind a value, if it is a proxy. */
export function boundIfAny(value: object): Bound | undefined {
  return bound.get(value)
}

/** What is sent for the proxy of an interface: by that the other end connects to the service itself. */
export interface Introduction {
  readonly proxy: string
  readonly wants?: string | undefined
}

/** The introduction for a proxy; null where the other end would not get there, so that calls must be passed on. */
export function introductionOf(proxy: object, where: NetworkScope): Introduction | null {
  const { route, options } = boundIfAny(proxy) ?? {}
  const uri = route?.uri
  if (uri === undefined || isPyroUri(uri)) return null
  if (!addressesOf(uri).every((each) => reaches(where, splitKey(each).endpoint))) return null
  return { proxy: uri, wants: options?.wants }
}
