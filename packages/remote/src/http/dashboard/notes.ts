// The sentences that explain the state of an instance.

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
  if (verdict === 'tooFew') return `${failures}, which may be chance`
  if (verdict === 'unknown')
    return `${failures} while it was not polled. Its next calls will show whether it still fails`
  return failures
}

export function describeTableProblems({ tables, isCurrent, problem }: TablePoller): string[] {
  if (!isCurrent) return problem === null ? [] : [`Its tables cannot be read: ${problem}`]
  return tables
    .filter(({ problems }) => problems > 0)
    .map(({ title, problems }) => `${problems} ${problems === 1 ? 'problem' : 'problems'} in ${title}`)
}
