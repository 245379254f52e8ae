import type { Header } from '../protocol/messages.ts'
import { currentOrNone } from './call-context.ts'
import type { TraceFields } from './trace-context.ts'

/** Data that is sent with a call, besides its arguments. */
export interface Along {
  /** Named values that the method can read from `current().annotations`. */
  annotations?: Readonly<Record<string, unknown>> | undefined
  /**
   * The authentication token, which is sent in the extension `org.pycom.auth`. Default: the token from
   * {@link Context.authenticate}.
   */
  token?: string | undefined
  /**
   * The required version of the interface, such as `1` or `1.4`. The call is refused if it does not match.
   */
  wants?: string | undefined
  /** An id shared by related calls. By default, it is inherited from the current incoming call. */
  correlationId?: string | undefined
  /**
   * The W3C trace context to send with the call, or an object that has only `baggage`. By default, the value
   * is inherited from the current incoming call.
   */
  trace?: TraceFields | undefined
}

/** The name of the extension that carries the token. */
export const AUTH_EXTENSION = 'org.pycom.auth'

/**
 * Returns the `extensions` field of a call's header, or undefined if it would be empty.
 *
 * Despite its name, the key `trace` holds the correlation id. The W3C trace is in `traceparent` and
 * `tracestate`. `wants` is the required interface version. It is sent for the daemon to check, because the
 * client sends its first call before it knows the daemon's versions.
 */
export function packExtensions(
  along: Along & { readonly ahead?: number | undefined },
  token: string | undefined,
  encode: (value: unknown) => unknown,
): Header | undefined {
  const { annotations, wants, ahead } = along
  const outer = currentOrNone()
  const trace = along.trace ?? outer?.traceFields
  const correlationId = along.correlationId ?? outer?.correlationId
  if ((correlationId ?? trace ?? annotations ?? token ?? wants ?? ahead) === undefined) return undefined
  const encoded = annotations && encode(annotations)
  return { trace: correlationId, annotations: encoded, [AUTH_EXTENSION]: token, wants, ahead, ...trace }
}
