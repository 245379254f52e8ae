import { endsLikePrompt, isQuestion } from '../session/prompt.ts'
import type { DeviceError } from '../target/errors.ts'

/** Quotes the line at which the device waits, if a timeout has no other explanation. `screen` is redacted. */
export function addQuestion(error: DeviceError, screen: string): void {
  const line = screen.slice(screen.lastIndexOf('\n') + 1).trimEnd()
  if (!/^Nothing was received for \S+ ms$/.test(error.message) || line.length > 200) return
  if (isQuestion(line) || endsLikePrompt(line)) error.message += `, after ${JSON.stringify(line)}`
}
