import { CommanderError } from 'commander'

/** An expected failure. Only its message is printed, and the exit code is 1. */
export class Failure extends Error {}

/** An invalid argument or setting. The exit code is 2. */
export class UsageError extends Error {}

export const FAILURE = 1
export const USAGE = 2

/**
 * Returns the exit code and message for an error. The message is null if Commander has already printed it.
 */
export async function judged(error: unknown): Promise<{ code: number; message: string | null }> {
  if (error instanceof CommanderError) return { code: error.exitCode === 0 ? 0 : USAGE, message: null }
  if (error instanceof UsageError) return { code: USAGE, message: error.message }
  if (error instanceof Failure) return { code: FAILURE, message: error.message }
  const { describeError } = await import('./describe-error.ts')
  return { code: FAILURE, message: describeError(error) }
}
