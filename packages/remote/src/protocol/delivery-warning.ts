import { safeToString } from './error-codec.ts'

/**
 * The minimum time between two warnings from one source, so that neither an outage nor a peer can fill the
 * log.
 */
const WARNING_INTERVAL_MS = 60_000
/** The number of characters at which an error's text is cut off. The text may be from a peer. */
const MAX_REASON_LENGTH = 200

/** For each source, maps the text of a warning to the time at which that warning was last emitted. */
const warnedAt = new WeakMap<object, Map<string, number>>()

/** Formats an error as one short line for a log. */
export function quoteReason(reason: unknown): string {
  return JSON.stringify(safeToString(reason).slice(0, MAX_REASON_LENGTH))
}

/**
 * Emits a `DeliveryWarning` for a failure that cannot be reported to a caller. Warns at most once a
 * minute for each pair of `source` and `text`. Never take `text` from a peer, which could vary it to
 * bypass the limit.
 */
export function warnOfFailedDelivery(source: object, text: string, reason: unknown): void {
  const now = performance.now()
  const times = warnedAt.get(source) ?? new Map<string, number>()
  if (now < (times.get(text) ?? Number.NEGATIVE_INFINITY) + WARNING_INTERVAL_MS) return
  warnedAt.set(source, times.set(text, now))
  const detail = 'Further failures of this kind are not reported for a minute.'
  process.emitWarning(`${text}: ${quoteReason(reason)}`, { type: 'DeliveryWarning', detail })
}

/** Calls {@link warnOfFailedDelivery} for a one-way call. */
export function warnOfLostCast(source: object, reason: unknown): void {
  warnOfFailedDelivery(source, 'A one-way call may not have arrived', reason)
}

const warnedOfUploads = new WeakSet<object>()

/** Emits a `StreamWarning` about unread streams in the arguments of calls, once for each `source`. */
export function warnOfUnreadUploads(source: object, count: number): void {
  if (warnedOfUploads.has(source)) return
  warnedOfUploads.add(source)
  process.emitWarning(
    `Methods have returned without reading ${count} streams in their arguments, which stay open at the caller. To close an unwanted stream, call its return()`,
    { type: 'StreamWarning' },
  )
}

const streamWarnings = new Set<string>()

/** Warns that a stream argument may arrive incomplete. Emits one `StreamWarning` per reason. */
export function warnOfPartialUpload(reason: string): void {
  if (streamWarnings.has(reason)) return
  streamWarnings.add(reason)
  process.emitWarning(`A stream in the arguments of a call ${reason}`, {
    type: 'StreamWarning',
  })
}
