// Decides whether an instance is failing. A share alone would not do: with a steady 2% of errors, one of ten
// calls often fails, and so do five of a hundred.

import { FAILING_RATIO } from '../../services/failure-watch.ts'

/** `tooFew` has a high share of failures, which may be chance. */
export type Verdict = 'healthy' | 'tooFew' | 'failing'

export interface Outcomes {
  readonly calls: number
  readonly failed: number
}

/** The number of failures beyond {@link FAILING_RATIO} that chance does not explain. */
const SIGNIFICANT_EXCESS = 4
/** The limit lets the excess of a long outage drain soon after its end. */
const MAX_EXCESS = 2 * SIGNIFICANT_EXCESS

/**
 * Adds calls to a running count of the failures beyond {@link FAILING_RATIO} (a CUSUM). It gathers evidence
 * from rare calls, and from a share that is only a little too high.
 */
export function addExcess(excess: number, { calls, failed }: Outcomes): number {
  return Math.min(MAX_EXCESS, Math.max(0, excess + failed - FAILING_RATIO * calls))
}

/** Judges the last calls. `total` is all calls since the start, and `excess` is from {@link addExcess}. */
export function judge(last: Outcomes, total: Outcomes, excess: number): Verdict {
  if (last.calls === 0 || last.failed / last.calls < FAILING_RATIO) return 'healthy'
  const isSignificant = Math.max(excess, addExcess(0, last)) >= SIGNIFICANT_EXCESS
  return isSignificant || 2 * total.failed >= total.calls ? 'failing' : 'tooFew'
}
