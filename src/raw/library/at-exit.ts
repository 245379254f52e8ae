import { platform } from '../../common/platform.ts'
import type { Pointer } from '../types.ts'
import { koffi } from './koffi.ts'

/**
 * Arranges for CZMQ's process-wide context to be shut down at process exit, before libczmq's own exit handler
 * runs. A running actor then stops instead of aborting the process. The handler is a C function, because a
 * terminated worker runs no more JavaScript, and the main thread may never have loaded the library.
 */
export function shutDownAtExit(address: (name: string) => Pointer | null, context: Pointer | null): void {
  if (platform.isWindows || context === null) return
  const atExit = koffi.load(null).func('int __cxa_atexit(void *, void *, void *)')
  atExit(address('zmq_ctx_shutdown'), context, null)
}
