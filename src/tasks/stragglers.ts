// Workers are started together, but a short job can be over before the slower ones have connected. They would miss
// its end, and serve the next job with their old code.

import { monotonicTime } from '../common/timers.ts'
import { type PollingCall, pollUntil } from '../sockets/io/polling.ts'
import { identifyProcess } from './connections.ts'
import type { Crew } from './crew.ts'

/** Further workers are expected for this long after the latest has joined. */
const STRAGGLER_MS = 1000
/** A worker that keeps crashing and joining again must not delay the end indefinitely. */
const MAX_WAIT_MS = 5000

/**
 * Waits until no worker has joined for a second. It does not wait after a worker of this process, which the program
 * has started itself. Half of the call's timeout is left for delivering the end.
 */
export async function waitForStragglers(crew: Crew, call: PollingCall): Promise<void> {
  const timeout = call.timeout < 0 ? MAX_WAIT_MS : Math.min(call.timeout / 2, MAX_WAIT_MS)
  await pollUntil({ ...call, timeout }, () => {
    const { time, process } = crew.latestJoin
    return process === identifyProcess() || monotonicTime() - time >= STRAGGLER_MS
  })
}
