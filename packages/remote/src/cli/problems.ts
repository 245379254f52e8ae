import { CommanderError } from 'commander'

/** Something the caller must put right: its message is all that is printed, and the command ends with 1. */
export class Failure extends Error {}

/** The command was used wrongly, or a setting is wrong: it ends with 2. */
export class UsageError extends Error {}

/** Exit codes. */
export const FAILURE = 1
export const USAGE = 2

/** What to print for an error, and the exit code; null where somebody has said it already. */
export async function judged(error: unknown): Promise<{ code: number; message: string | null }> {
  if (error instanceof CommanderError) return { code: error.exitCode === 0 ? 0 : USAGE, message: null }
  if (error instanceof UsageError) return { code: USAGE, message: error.message }
  if (error instanceof Failure) return { code: FAILURE, message: error.message }
  const { describeError } = await import('./describe-error.ts')
  return { code: FAILURE, message: describeError(error) }
}
