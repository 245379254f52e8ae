import { parseTime } from './parsing.ts'
import { Failure } from './problems.ts'

/**
 * A suffix for timeout errors that states the timeout in milliseconds. It is set only if `--timeout` was
 * given without a unit, because the user may have meant seconds.
 */
let unitHint = ''

/** Parses the value of `--timeout`. */
export function parseTimeout(text: string): number {
  const milliseconds = parseTime(text)
  unitHint = /\d$/.test(text) ? ` (--timeout ${text} means ${milliseconds} ms)` : ''
  return milliseconds
}

/** The error for a wait that has exceeded `--timeout`. */
export class TimedOut extends Failure {
  constructor(reason: string) {
    super(`timed out: ${reason}${unitHint}`)
  }
}
