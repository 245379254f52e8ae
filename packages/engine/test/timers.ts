// Takes chosen timers of this process off the clock, so that a stalled engine cannot miss their deadlines.

import { type RescheduledTimers, rescheduleTimers } from '../../../test/helpers/timers.ts'
import { KILL_DELAY_MS } from '../src/host/task-stopper.ts'

export { type RescheduledTimers, rescheduleTimers }

/** A timeout that does not expire during a test, and that no other timer uses. */
export const LONG_TIMEOUT_MS = 600_002

/** In each test of the current suite, gives an interrupted task 30 seconds before its engine is killed. */
export function postponeKills(): () => RescheduledTimers {
  let kills: RescheduledTimers
  beforeEach(() => {
    kills = rescheduleTimers(KILL_DELAY_MS)
  })
  afterEach(() => kills[Symbol.dispose]())
  return () => kills
}
