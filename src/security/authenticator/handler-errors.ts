import { inspect, types } from 'node:util'
import { escapeControls } from '../../../packages/shared/src/terminal.ts'
import { monotonicTime } from '../../common/timers.ts'
import { warnOfAuthentication } from '../../raw/zap/agent.ts'

const INTERVAL_MS = 60_000
const MAX_WARNINGS = 10
const MAX_DESCRIPTION_LENGTH = 1000

/**
 * Emits warnings for errors that handlers throw. Refused clients retry several times a second, so each error
 * is reported only once a minute, and at most ten different errors are reported in that time.
 */
export class HandlerErrors {
  readonly #reported = new Set<string>()
  #intervalEnd = Number.NEGATIVE_INFINITY

  report(error: unknown): void {
    if (monotonicTime() >= this.#intervalEnd) {
      this.#reported.clear()
      this.#intervalEnd = monotonicTime() + INTERVAL_MS
    }
    const description = escapeControls(describeError(error).slice(0, MAX_DESCRIPTION_LENGTH))
    if (this.#reported.has(description) || this.#reported.size >= MAX_WARNINGS) return
    this.#reported.add(description)
    const message = `An authentication handler failed, so its client was temporarily refused: ${description}`
    warnOfAuthentication(message, { cause: error })
  }
}

function describeError(error: unknown): string {
  try {
    return types.isNativeError(error) ? String(error) : inspect(error)
  } catch {
    return 'a value that cannot be shown'
  }
}
