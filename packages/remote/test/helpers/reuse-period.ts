import { reusePeriod } from '../../src/session/streams/reuse-period.ts'

/**
 * Shortens the reuse period to 1 ms for the calling suite, so that the unread stream arguments of failed
 * calls are closed almost at once.
 */
export function useShortReusePeriod(): void {
  const { durationMs } = reusePeriod
  before(() => {
    reusePeriod.durationMs = 1
  })
  after(() => {
    reusePeriod.durationMs = durationMs
  })
}
