import { isThenable } from '../../../shared/src/thenable.ts'
import { safeToString } from '../protocol/error-codec.ts'

const WARNING_INTERVAL_MS = 60_000

/** When each function may cause its next warning, from `performance.now()`. */
const nextWarningTimes = new WeakMap<object, number>()

/**
 * Wraps a user's function that only observes calls, so that it can neither change their outcome nor end the
 * process. If it throws or rejects, the process emits a warning, at most once a minute.
 *
 * @param failure - The beginning of the warning.
 */
export function guardObserver<Value>(
  observer: (value: Value) => unknown,
  failure: string,
): (value: Value) => void {
  const warn = (error: unknown): void => {
    if (performance.now() < (nextWarningTimes.get(observer) ?? 0)) return
    nextWarningTimes.set(observer, performance.now() + WARNING_INTERVAL_MS)
    process.emitWarning(`${failure}: ${safeToString(error)}`, { code: 'CZMQ_REMOTE_LOG_FAILED' })
  }

  return (value) => {
    try {
      const result = observer(value)
      if (isThenable(result)) result.then(undefined, warn)
    } catch (error) {
      warn(error)
    }
  }
}
