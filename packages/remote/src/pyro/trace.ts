// Pyro has no field for a trace, so it is sent in annotations, whose names have four characters.
import { isBytes } from '../common/realms.ts'
import { readTraceContext, type TraceContext } from '../interface/trace-context.ts'

type Annotations = Readonly<Record<string, unknown>> | undefined

/** The annotations of a call, with its trace. */
export function withTrace(annotations: Annotations, trace: TraceContext | undefined): Annotations {
  if (!trace) return annotations
  return { ...annotations, TRCP: trace.traceparent, TRCS: trace.tracestate, BAGG: trace.baggage }
}

/** The trace in the annotations of a call; undefined if there is no valid one. */
export function traceOf(annotations: Annotations): TraceContext | undefined {
  if (!annotations) return undefined
  const { TRCP, TRCS, BAGG } = annotations
  return readTraceContext({ traceparent: textOf(TRCP), tracestate: textOf(TRCS), baggage: textOf(BAGG) })
}

function textOf(value: unknown): string | undefined {
  return isBytes(value) ? Buffer.from(value).toString('latin1') : undefined
}
