// All outgoing calls pass through this module before they reach a `Route`. It traces every kind of
// call in the same way. It also holds the streams in the arguments, so that they always have an owner.

import { currentOrNone } from '../interface/call-context.ts'
import type { Introspection } from '../interface/introspection.ts'
import type { Arguments } from '../interface/invoke.ts'
import { toTrace } from '../interface/trace-context.ts'
import { type CallEvent, hasCallSubscribers, traceOutgoingCall } from '../interface/tracing.ts'
import { warnIfCancelled } from './cancel-warning.ts'
import type { Batch } from './outgoing-call.ts'
import { holdArguments } from './references/held-streams.ts'
import { Reply } from './reply.ts'
import type { BatchOptions, CallOptions, Route, RoutedCall } from './route.ts'

/**
 * Holds the streams in a call's arguments until the call has ended. Does nothing if `result` is a
 * `Reply`, because the link has then already encoded the call and taken ownership of the streams.
 */
function holdStreams(args: unknown, result: Promise<unknown>): Promise<unknown> {
  return result instanceof Reply ? result : holdArguments(args, result)
}

function callHoldingStreams(route: Route, method: string, args: Arguments, options: CallOptions): RoutedCall {
  const routed = route.call(method, args, options)
  routed.result = holdStreams(args, routed.result)
  return routed
}

function sendOnewayHoldingStreams(
  route: Route,
  method: string,
  args: Arguments,
  options: CallOptions,
): Promise<unknown> | undefined {
  const delivery = route.cast(method, args, options)
  if (delivery) holdArguments(args, delivery).catch(() => undefined)
  return delivery
}

/**
 * Makes a call. While tracing is on, there is no pipelining: a call on the result is sent only after the
 * result has arrived.
 */
export function sendCall(route: Route, method: string, args: Arguments, options: CallOptions): RoutedCall {
  warnIfCancelled(route, method, options)
  if (!hasCallSubscribers()) return callHoldingStreams(route, method, args, options)
  const send = (all: CallOptions): Promise<unknown> => callHoldingStreams(route, method, args, all).result
  return { result: sendTraced(route, { kind: 'call', method, args }, options, send), pipe: null }
}

/** Makes the calls of a batch. */
export function sendBatch(route: Route, { calls, stop }: Batch, options: BatchOptions): Promise<unknown> {
  warnIfCancelled(route, '', options)
  if (!hasCallSubscribers()) return holdStreams(calls, route.batch(calls, options, stop))
  const details = { kind: 'batch', method: '', args: calls } as const
  return sendTraced(route, details, options, (all) => holdStreams(calls, route.batch(calls, all, stop)))
}

/** Makes a one-way call. It throws only for arguments that cannot be sent. */
export function sendCast(route: Route, method: string, args: Arguments, options: CallOptions): void {
  if (!hasCallSubscribers()) return void sendOnewayHoldingStreams(route, method, args, options)
  let thrown: { error: unknown } | undefined
  // This function is async because tracing subscribers get `asyncEnd` only for a promise
  const send = async (all: CallOptions): Promise<void> => {
    let delivery: Promise<unknown> | undefined
    try {
      delivery = sendOnewayHoldingStreams(route, method, args, all)
    } catch (error) {
      thrown = { error }
      throw error
    }
    await delivery
  }
  sendTraced(route, { kind: 'oneway', method, args }, options, send).catch(() => undefined)
  if (thrown) throw thrown.error
}

/** Requests the description of the route's target. */
export function sendIntrospect(route: Route, options: CallOptions): Promise<Introspection> {
  const details = { kind: 'call', method: 'introspect', args: [] } as const
  return sendTraced(route, details, options, (all) => route.introspect(all)) as Promise<Introspection>
}

function sendTraced(
  route: Route,
  details: Pick<CallEvent, 'kind' | 'method' | 'args'>,
  options: BatchOptions,
  send: (options: BatchOptions) => Promise<unknown>,
): Promise<unknown> {
  const callee = hasCallSubscribers() ? route.callee : null
  if (!callee) return send(options)
  const fields = options.trace ?? currentOrNone()?.traceFields
  const event: CallEvent = { ...callee, ...details, trace: toTrace(fields) }
  // `event.trace` requires a `traceparent`. If the call has only baggage, keep the baggage in this variable,
  // and merge it below with any trace that a diagnostics channel subscriber starts
  const baggage = event.trace ? undefined : fields
  const sentTo = (address: string): void => {
    event.address = address
  }
  let sendResult: Promise<unknown> | undefined
  const result = traceOutgoingCall(event, () => {
    sendResult = send({ ...options, trace: baggage ? { ...baggage, ...event.trace } : event.trace, sentTo })
    return sendResult
  })
  return sendResult instanceof Reply ? Reply.chain(sendResult, result) : result
}
