import { textOf } from './error-codec.ts'

/**
 * The minimum time between two warnings from one source, so that neither an outage nor a peer can fill the
 * log.
 */
const INTERVAL = 60_000
/** The maximum length of a reason, which a peer may have written. */
const LONGEST_REASON = 200

const warnedAt = new WeakMap<object, number>()

/** Formats an error as one short line for a log. */
export function quotedReason(reason: unknown): string {
  return JSON.stringify(textOf(reason).slice(0, LONGEST_REASON))
}

/**
 * Emits a `DeliveryWarning` for a failure that no caller waits for, unless `source` has emitted one within
 * the last minute.
 */
export function warnOfDelivery(source: object, text: string, reason: unknown): void {
  const now = performance.now()
  if (now < (warnedAt.get(source) ?? Number.NEGATIVE_INFINITY) + INTERVAL) return
  warnedAt.set(source, now)
  const detail = 'Further failures are not reported for a minute.'
  process.emitWarning(`${text}: ${quotedReason(reason)}`, { type: 'DeliveryWarning', detail })
}

/** Calls {@link warnOfDelivery} for a one-way call. */
export function warnOfLostCast(source: object, reason: unknown): void {
  warnOfDelivery(source, 'A one-way call may not have arrived', reason)
}
