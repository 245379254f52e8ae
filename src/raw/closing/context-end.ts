import { platform } from '../../common/platform.ts'
import { addon } from '../library/addon.ts'
import { koffi } from '../library/koffi.ts'
import { library } from '../library/library.ts'
import { joinWithin, runJoinable } from '../system/native-threads.ts'
import type { Pointer } from '../types.ts'

/**
 * Terminates a ZeroMQ context at process exit, after JavaScript has stopped in all threads. Exit then waits
 * for unsent messages during each socket's linger time.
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
 * Terminates a context on a native thread, for which process exit does not wait. Returns null if no thread
 * can start. Otherwise returns a function that waits up to `milliseconds`, and returns whether the context
 * has ended.
 */
export function startTerminating(context: Pointer): ((milliseconds: number) => boolean) | null {
  const found = addon()
  const ending = found?.endContext(context, 0)
  if (found && ending) return (milliseconds) => found.hasEnded(ending, milliseconds)
  return startTerminatingAtOnce(context)
}

/**
 * Like {@link startTerminating}, but does not first wait for the lingering sockets that the addon watches. Their
 * watches end, so their failed handshakes are not reported.
 */
export function startTerminatingAtOnce(context: Pointer): ((milliseconds: number) => boolean) | null {
  const thread = runJoinable('zmq_ctx_term', context)
  return thread === null ? null : (milliseconds) => joinWithin(thread, milliseconds)
}
