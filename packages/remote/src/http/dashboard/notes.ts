// The sentences that explain the state of an instance.

import type { MethodMetrics } from '../../services/metrics.ts'
import { truncate } from './offered-tables.ts'
import type { Series } from './series.ts'
import type { TablePoller } from './table-poller.ts'

export const NOTES_AFTER_LEAVING = {
  down: 'It stopped responding, and is no longer registered',
  gone: 'It is no longer registered',
  unknown: 'It is no longer registered. The gateway did not see it leave, so it may have stopped or crashed',
} as const

/** Returns an empty string if the calls are healthy. */
export function describeFailures({ figures, verdict }: Series): string {
  if (figures === null || verdict === 'healthy') return ''
  const { calls, failed } = figures
  const failures = `${failed} of ${calls} ${calls === 1 ? 'call' : 'calls'} failed`
  return verdict === 'tooFew' ? `${failures}, which may be chance` : failures
}

/** Names the method with the most calls that still run after their timeouts; empty if there are none. */
export function describeOverdueCalls(methods: readonly MethodMetrics[]): string {
  const hanging = methods.filter(({ overdue = 0 }) => overdue > 0)
  const [worst] = hanging.sort((one, other) => (other.overdue ?? 0) - (one.overdue ?? 0))
  if (!worst) return ''

  const name = truncate(`${worst.interface} ${worst.method}`.trim())
  const others = hanging.length > 1 ? '. Other methods have such calls, too' : ''
  return worst.overdue === 1
    ? `1 call of ${name} has timed out, and still runs${others}`
    : `${worst.overdue} calls of ${name} have timed out, and still run${others}`
}

/** Returns the note of an instance that is gone, and that was the last to provide these interfaces. */
export function describeLostInterfaces(names: readonly string[]): string {
  return `${NOTES_AFTER_LEAVING.gone}, and no other instance provides ${truncate(names.join(', '))}`
}

export function describeTableProblems({ tables, isCurrent, problem }: TablePoller): string[] {
  if (!isCurrent) return problem === null ? [] : [`Its tables cannot be read: ${problem}`]
  return tables
    .filter(({ problems }) => problems > 0)
    .map(({ title, problems }) => `${problems} ${problems === 1 ? 'problem' : 'problems'} in ${title}`)
}
