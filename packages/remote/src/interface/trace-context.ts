import type { Header } from '../protocol/messages.ts'

/**
 * Reads W3C Trace Context and Baggage. A call forwards its trace unchanged, with two exceptions. A
 * `traceparent` of a later version is converted to version 00. A `tracestate` or `baggage` that is too long
 * is shortened by dropping whole entries.
 */

/** Captures the version, the trace and parent ids, the flags, and any suffix of a later version. */
const TRACEPARENT = /^(?!ff)([\da-f]{2})-((?!0{32})[\da-f]{32}-(?!0{16})[\da-f]{16})-([\da-f]{2})(-.*)?$/
const SAMPLED_FLAG = 1

/** The limits of a forwarded `tracestate`, in characters and in entries. */
const MAX_STATE_LENGTH = 512
const MAX_STATE_ENTRIES = 32
/** Entries of a `tracestate` that are longer than this are removed first when it must be shortened. */
const LONG_ENTRY_LENGTH = 128
/**
 * The maximum length of an incoming `tracestate`; a longer one is ignored. Node.js has the same limit for
 * HTTP headers.
 */
const MAX_HEADER_LENGTH = 16 * 1024
/** The limits of W3C Baggage. */
const MAX_BAGGAGE_BYTES = 8192
const MAX_BAGGAGE_ENTRIES = 180

/**
 * Reads the trace from a call's extensions or a request's headers. Baggage is independent of the trace, so
 * it is returned even without a valid `traceparent`. Returns undefined if there is neither.
 */
export function readTraceContext({ traceparent, tracestate, baggage }: Header): TraceFields | undefined {
  const parent = typeof traceparent === 'string' ? normalizeTraceparent(traceparent) : undefined
  const entries = typeof baggage === 'string' ? truncateBaggage(baggage) : ''
  if (parent === undefined) return entries ? { baggage: entries } : undefined
  const state =
    typeof tracestate === 'string' && tracestate.length <= MAX_HEADER_LENGTH ? truncateState(tracestate) : ''
  return { traceparent: parent, ...(state && { tracestate: state }), ...(entries && { baggage: entries }) }
}

/** Returns `fields` if it has a `traceparent`, or else undefined. `baggage` alone is not a trace. */
export function toTrace(fields: TraceFields | undefined): TraceContext | undefined {
  return fields && 'traceparent' in fields ? fields : undefined
}

/** Keeps the first entries that fit. Entries that are invalid in an HTTP header are left out. */
function truncateBaggage(text: string): string {
  const end = text.length > MAX_BAGGAGE_BYTES ? text.lastIndexOf(',', MAX_BAGGAGE_BYTES) : text.length
  const entries = text.slice(0, Math.max(0, end)).split(',', MAX_BAGGAGE_ENTRIES)
  return entries.filter((each) => /^[\t -~]+$/.test(each)).join()
}

function normalizeTraceparent(text: string): string | undefined {
  const [, version, ids, flags = '', extraFields] = TRACEPARENT.exec(text) ?? []
  if (version === '00') return extraFields === undefined ? text : undefined
  return version && `00-${ids}-0${Number.parseInt(flags, 16) & SAMPLED_FLAG}`
}

/** Shortens a `tracestate` to as many whole entries as fit. The first entries are the newest. */
function truncateState(state: string): string {
  const entries = state.split(',')
  if (state.length <= MAX_STATE_LENGTH && entries.length <= MAX_STATE_ENTRIES) return state
  const trimmedEntries = entries.map((each) => each.trim()).filter((each) => each !== '')
  return takeFittingEntries(dropLongEntries(trimmedEntries)).join()
}

/** Removes long entries, starting from the end, until the others fit. */
function dropLongEntries(entries: readonly string[]): string[] {
  let excess = entries.join().length - MAX_STATE_LENGTH
  const kept = entries.toReversed().filter((each) => {
    const stays = excess <= 0 || each.length <= LONG_ENTRY_LENGTH
    if (!stays) excess -= each.length + 1
    return stays
  })
  return kept.reverse()
}

function takeFittingEntries(entries: readonly string[]): string[] {
  let end = -1
  return entries.slice(0, MAX_STATE_ENTRIES).filter((each) => {
    end += each.length + 1
    return end <= MAX_STATE_LENGTH
  })
}

/** The position of a call in a trace, in the format of W3C Trace Context. */
export interface TraceContext {
  /** `00-<trace>-<parent>-<flags>`. */
  readonly traceparent: string
  /** Vendor-specific trace data. */
  readonly tracestate?: string
  /** The application's own values, in the format of W3C Baggage: `tenant=acme,plan=free`. */
  readonly baggage?: string
}

/** A trace, or baggage without a trace. */
export type TraceFields = TraceContext | { readonly baggage: string }
