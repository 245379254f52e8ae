// Carries a trace context in Pyro annotations, because Pyro has no field for it. Annotation names must have
// four characters.
import { isBytes } from '../common/realms.ts'
import { readTraceContext, type TraceFields, toTrace } from '../interface/trace-context.ts'

type Annotations = Readonly<Record<string, unknown>> | undefined

/** Adds a trace to the annotations of a call. */
export function withTrace(annotations: Annotations, fields: TraceFields | undefined): Annotations {
  if (!fields) return annotations
  const trace = toTrace(fields)
  return { ...annotations, TRCP: trace?.traceparent, TRCS: trace?.tracestate, BAGG: fields.baggage }
}

/** Reads the trace from the annotations of a call. Returns undefined if there is no trace or baggage. */
export function readTrace(annotations: Annotations): TraceFields | undefined {
  if (!annotations) return undefined
  const { TRCP, TRCS, BAGG } = annotations
  return readTraceContext({
    traceparent: decodeLatin1(TRCP),
    tracestate: decodeLatin1(TRCS),
    baggage: decodeLatin1(BAGG),
  })
}

function decodeLatin1(value: unknown): string | undefined {
  return isBytes(value) ? Buffer.from(value).toString('latin1') : undefined
}
