// Reads the gateway's report of a failed call.

import type { FailureJson } from '../../src/http/failure.ts'

/** A failed call, as the form shows it. */
export interface Failure {
  readonly message: string
  /** What a schema has refused. Each path begins with the position of an argument. */
  readonly issues: readonly { readonly path: string; readonly message: string }[]
}

export function createFailure(message: string): Failure {
  return { message, issues: [] }
}

/** Returns null for any other text, such as a reverse proxy's error page. */
export function parseFailure(text: string): Failure | null {
  try {
    const parsed = JSON.parse(text) as FailureJson & { $failure?: FailureJson }
    const { error, data } = parsed.$failure ?? parsed
    if (typeof error !== 'string') return null
    const { issues } = Object(data) as { issues?: unknown }
    return { message: error, issues: Array.isArray(issues) ? issues.filter(isIssue) : [] }
  } catch {
    return null
  }
}

function isIssue(value: unknown): value is Failure['issues'][number] {
  const { path, message } = Object(value) as Record<string, unknown>
  return typeof path === 'string' && typeof message === 'string'
}
