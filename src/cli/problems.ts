import { constants } from 'node:os'
import { CommanderError } from 'commander'
import { CzmqError } from '../index.ts'

/** A failure that the user can fix. Only the message is printed, and the exit code is 1. */
export class Failure extends Error {}

/** An invalid command line. The exit code is 2. */
export class UsageError extends Error {}

/** A signal, such as SIGINT from Ctrl-C, has stopped the command. */
export class Interrupted extends Error {
  readonly caught: NodeJS.Signals

  constructor(caught: NodeJS.Signals) {
    super(caught)
    this.caught = caught
  }
}

/** The process that reads stdout has closed the pipe. */
export class ReaderGone extends Error {}

/** Returns the error for input that was not sent because the reader of stdout has closed the pipe. */
export function unsentInputError(): Failure {
  return new Failure('the reader of stdout has closed the pipe, so the rest of the input was not sent')
}

/** Exit codes. */
export const EXIT_FAILURE = 1
export const EXIT_USAGE = 2

/**
 * Returns the exit code and the message for an error. The message is null if there is nothing more to print.
 */
export function classifyError(error: unknown): { code: number; message: string | null } {
  if (error instanceof CommanderError) return { code: error.exitCode === 0 ? 0 : EXIT_USAGE, message: null }
  if (error instanceof ReaderGone) return { code: 0, message: null }
  // After a signal, the process normally kills itself with the same signal. That does not work for PID 1,
  // as in a container, so this exit code is the fallback
  if (error instanceof Interrupted) return { code: 128 + constants.signals[error.caught], message: null }
  if (error instanceof UsageError) return { code: EXIT_USAGE, message: error.message }
  if (error instanceof Failure) return { code: EXIT_FAILURE, message: error.message }
  const usage = toUsageMessage(error)
  return usage === null
    ? { code: EXIT_FAILURE, message: describeError(error) }
    : { code: EXIT_USAGE, message: usage }
}

/** The library's options that have a different name on the command line. */
const RENAMED_OPTIONS: Record<string, string> = { routingId: 'identity' }

/** Returns the command-line flag for an option of the library. */
function toFlag(name: string): string {
  return `--${(RENAMED_OPTIONS[name] ?? name).replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`
}

/** Rewrites an argument error of the library to name the command-line flag. Returns null for other errors. */
function toUsageMessage(error: unknown): string | null {
  if (!(error instanceof TypeError || error instanceof RangeError) || !('code' in error)) return null
  const [, name, rest] =
    /^The "(?:options\.)?(\w+|address's port)" (?:argument|property) (.*)$/s.exec(error.message) ?? []
  if (name === undefined) return null
  return `${name.startsWith('address') ? `the ${name}` : toFlag(name)} ${rest}`
}

/** Returns the message of a library or system error. Any other error is a bug, so its stack is returned. */
function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  if (!(error instanceof CzmqError || 'code' in error)) return error.stack ?? error.message
  return error.message.replace(/\boptions\.(\w+)/g, (_, name: string) => toFlag(name))
}
