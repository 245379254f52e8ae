import { platform } from '../../common/platform.ts'
import { addon } from '../library/addon.ts'
import { koffi } from '../library/koffi.ts'
import { library } from '../library/library.ts'
import { joinWithin, runJoinable } from '../system/native-threads.ts'
import type { Pointer } from '../types.ts'

/**
 * Terminates a 0MQ context when the process ends and no JavaScript runs any more, in no thread. It waits for messages
 * of its sockets as their linger says.
 */
export function terminateAtExit(context: Pointer): void {
  const found = addon()
  if (found) {
    found.endAtExit(context, null)
    return
  }
  if (platform.isWindows) return
  const atExit = koffi.load(null).func('int __cxa_atexit(void *, void *, void *)')
  atExit(library().address('zmq_ctx_term'), context, null)
}

/**
 * Terminates a context on a native thread, for which process exit does not wait. Returns a function that waits for it at most so many
 * milliseconds, and says whether it has ended; null if no thread can start.
 */
export function startTerminating(context: Pointer): ((milliseconds: number) => boolean) | null {
  const found = addon()
  const ending = found?.endContext(context, 0)
  if (found && ending) return (milliseconds) => found.hasEnded(ending, milliseconds)
  const thread = runJoinable('zmq_ctx_term', context)
  return thread === null ? null : (milliseconds) => joinWithin(thread, milliseconds)
}
