// Gives a context a grace period if a signal interrupts its destruction.
//
// The signal may be the one that has started the program's cleanup: libuv counts it as pending until its listeners
// have returned, and npm forwards a copy of Ctrl-C. So it must not discard the messages at once. Nor can it be
// ignored, because the program would never end if a peer is down.

import { writeToStderr } from '../../common/stderr.ts'
import { monotonicTime, setTimeout } from '../../common/timers.ts'
import { areLossesCounted } from '../closing/exit-wait.ts'
import type { Wait } from '../closing/zap-finish.ts'
import { addon } from '../library/addon.ts'
import type { Pointer } from '../types.ts'

export const GRACE_PERIOD_MS = 5000
/** For a libzmq that cannot report at exit whether messages were left. */
const LOSS_MESSAGE =
  'czmq: stopped waiting for a closed context, so that signals can be handled. Any messages that it still has at exit are lost.\n'

/** All contexts share one grace period until the event loop runs, so that their waits do not add up. */
let deadline: number | null = null

/** Returns how many more milliseconds a call may wait that began at the monotonic time `start`. */
export function getRemainingGrace(start: number): number {
  const end = deadline ?? setDeadline(start + GRACE_PERIOD_MS)
  return Math.max(0, Math.ceil(end - monotonicTime()))
}

/** Waits for a terminating context until the grace period is over. */
export function finishWithinGrace(context: Pointer, hasEnded: Wait, start: number): void {
  // The authenticator has ended by now, so a server that is still connecting could give its messages to any peer
  if (addon()?.awaitServers(context, 0) === false) setDeadline(0)
  if (!hasEnded(getRemainingGrace(start)) && !areLossesCounted()) writeToStderr(LOSS_MESSAGE)
}

function setDeadline(time: number): number {
  deadline = time
  setTimeout(() => {
    deadline = null
  }, 0).unref()
  return time
}
