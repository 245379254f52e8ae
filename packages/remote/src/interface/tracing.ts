import { type TracingChannel, tracingChannel } from 'node:diagnostics_channel'
import { type CallContext, currentOrNone } from './call-context.ts'
import type { Arguments } from './invoke.ts'
import type { TraceContext } from './trace-context.ts'

/** An outgoing call, as published on `tracing:czmq:remote:call:*`. */
export interface CallEvent {
  readonly interface: string
  readonly method: string
  readonly args: Arguments
  /** Sent with the call: a subscriber of `start` may set it. */
  trace: TraceContext | undefined
  result?: unknown
  error?: unknown
}

/** An incoming call, as published on `tracing:czmq:remote:serve:*`. */
export interface ServeEvent {
  /** Null for an object or function by reference. */
  readonly interface: string | null
  readonly method: string
  readonly args: Arguments
  readonly context: CallContext
  /** The trace that has arrived with the call. */
  readonly trace: TraceContext | undefined
  result?: unknown
  error?: unknown
}

const calling: TracingChannel<unknown, CallEvent> = tracingChannel('czmq:remote:call')
const serving: TracingChannel<unknown, ServeEvent> = tracingChannel('czmq:remote:serve')

/** Whether anybody wants to know of calls that are made. */
export function isCallingTraced(): boolean {
  return calling.hasSubscribers
}

/** Whether anybody wants to know of calls that are served. */
export function isServingTraced(): boolean {
  return serving.hasSubscribers
}

/** Makes a call, with the trace that subscribers give it. */
export function traceCall(
  about: { interface: string; method: string; args: Arguments; trace: TraceContext | undefined },
  make: (trace: TraceContext | undefined) => Promise<unknown>,
): Promise<unknown> {
  const event: CallEvent = { ...about, trace: about.trace ?? currentOrNone()?.trace }
  return calling.tracePromise(() => make(event.trace), event)
}

/** Carries out a call; subscribers are told, if there are any. */
export function traceServing(
  about: { interface: string | null; method: string; args: Arguments; context: CallContext },
  carryOut: () => unknown,
): unknown {
  if (!serving.hasSubscribers) return carryOut()
  const { interface: name, method, args, context } = about
  const event: ServeEvent = { interface: name, method, args, context, trace: context.trace }
  return serving.tracePromise(async () => carryOut(), event)
}
