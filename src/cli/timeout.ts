import { parseTime } from './parsing.ts'
import { Failure } from './problems.ts'

/**
 * A hint that states the timeout in ms if `--timeout` has no unit, because the user may have meant seconds.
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
