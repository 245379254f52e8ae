// Reads the gateway's report of a failed call.

import { CODES } from '../../src/common/errors.ts'
import type { FailureJson } from '../../src/http/failure.ts'

/** The statuses for a lost connection to the service, and for a timeout. */
const NO_REPLY_STATUSES = [502, 504]

/** A failed call, as the form shows it. */
export interface Failure {
  readonly message: string
  /** The error's code, if the gateway has reported one. */
  readonly code?: number
  /** What a schema has refused. Each path begins with the position of an argument. */
  readonly issues: readonly { readonly path: string; readonly message: string }[]
}

export function createFailure(message: string): Failure {
  return { message, issues: [] }
}

/** Adds that the call can have taken effect, or still can, although it has no result. */
export function markAsUncertain(failure: Failure): Failure {
  return { ...failure, message: `${failure.message.replace(/\.$/, '')}. The call may have been made.` }
}

/** Describes a response with a failure status. Returns null if its text has nothing to add. */
export function describeResponse(status: number, text: string): Failure | null {
  const failure = parseFailure(text)
  if (!failure) return status >= 500 ? markAsUncertain(createFailure('The gateway has not responded')) : null
  const hasNoReply = NO_REPLY_STATUSES.includes(status) || failure.code === CODES.CANCELLED
  return hasNoReply ? markAsUncertain(failure) : failure
}

/** Returns null for any other text, such as a reverse proxy's error page. */
export function parseFailure(text: string): Failure | null {
  try {
    const parsed = JSON.parse(text) as FailureJson & { $failure?: FailureJson }
    const { error, code, data } = parsed.$failure ?? parsed
    if (typeof error !== 'string') return null
    const { issues } = Object(data) as { issues?: unknown }
    return { message: error, code, issues: Array.isArray(issues) ? issues.filter(isIssue) : [] }
  } catch {
    return null
  }
}

function isIssue(value: unknown): value is Failure['issues'][number] {
  const { path, message } = Object(value) as Record<string, unknown>
  return typeof path === 'string' && typeof message === 'string'
}
