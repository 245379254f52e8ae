// Arithmetic on the counters of metrics.

import { LATENCY_BUCKETS, type MethodMetrics } from '../../services/metrics.ts'
import type { CallSlot } from '../../services/recent-calls.ts'
import { truncate } from './offered-tables.ts'

/** The summed counters of several methods. Calls with invalid arguments count only in `buckets`. */
export interface Counts {
  readonly calls: number
  readonly failed: number
  readonly inFlight: number
  /** How many of the calls in flight have timed out. */
  readonly overdue: number
  readonly buckets: readonly number[]
  /** The failed calls, by the class and code of their error. */
  readonly errors: ReadonlyMap<string, number>
}

/** The class and code of the error for invalid arguments. */
const INVALID_LABEL = 'BadRequest'

export function sumCounts(methods: readonly MethodMetrics[]): Counts {
  const sum = {
    calls: 0,
    failed: 0,
    inFlight: 0,
    overdue: 0,
    buckets: new Array<number>(LATENCY_BUCKETS.length + 1).fill(0),
    errors: sumErrors(methods),
  }
  for (const { calls, errors, inFlight, overdue = 0, invalid = 0, buckets } of methods) {
    sum.calls += calls - invalid
    sum.failed += Object.values(errors).reduce((total, count) => total + count, 0) - invalid
    sum.inFlight += inFlight
    sum.overdue += overdue
    sum.buckets = sum.buckets.map((count, index) => count + (buckets[index] ?? 0))
  }
  return sum
}

/** Returns the recent calls of several methods, oldest first. */
export function mergeSlots(methods: readonly MethodMetrics[]): CallSlot[] {
  return methods.flatMap(({ recent = [] }) => recent).sort(([one], [other]) => other - one)
}

function sumErrors(methods: readonly MethodMetrics[]): Counts['errors'] {
  const totals = new Map<string, number>()
  for (const { name, code, count } of methods.flatMap(({ errorClasses = [] }) => errorClasses)) {
    const label = truncate(`${name} ${code}`.trim())
    totals.set(label, (totals.get(label) ?? 0) + count)
  }
  const invalid = methods.reduce((sum, each) => sum + (each.invalid ?? 0), 0)
  if (invalid > 0) totals.set(INVALID_LABEL, (totals.get(INVALID_LABEL) ?? 0) - invalid)
  return totals
}

/** Returns the class and code of the most frequent error, or an empty string if there was no error. */
export function findTopError({ errors }: Counts): string {
  const [label = '', count = 0] = [...errors].sort(([, one], [, other]) => other - one)[0] ?? []
  return count > 0 ? label : ''
}

/** Returns the increase of the counters between two readings. */
export function subtractCounts(laterCounts: Counts, earlierCounts: Counts): Counts {
  return {
    calls: laterCounts.calls - earlierCounts.calls,
    failed: laterCounts.failed - earlierCounts.failed,
    inFlight: laterCounts.inFlight,
    overdue: laterCounts.overdue,
    buckets: laterCounts.buckets.map((count, index) => count - (earlierCounts.buckets[index] ?? 0)),
    errors: new Map(
      [...laterCounts.errors].map(([label, count]) => [
        label,
        count - (earlierCounts.errors.get(label) ?? 0),
      ]),
    ),
  }
}

/**
 * Estimates the 95th percentile in seconds as Prometheus does, by linear interpolation within a bucket. The
 * result is at most the highest bucket bound. Returns null if there were no calls.
 */
export function estimateP95({ buckets }: Counts): number | null {
  const rank = 0.95 * buckets.reduce((sum, count) => sum + count, 0)
  let callsBelow = 0
  for (const [index, count] of buckets.entries()) {
    if (count > 0 && callsBelow + count >= rank) {
      const lowerBound = LATENCY_BUCKETS[index - 1] ?? 0
      return (
        lowerBound + (((LATENCY_BUCKETS[index] ?? lowerBound) - lowerBound) * (rank - callsBelow)) / count
      )
    }
    callsBelow += count
  }
  return null
}
