import { platform } from '../../common/platform.ts'
import { addon } from '../library/addon.ts'
import { dataProperty } from '../library/data-symbols.ts'

const interrupted = dataProperty('zsys_interrupted')

/**
 * Whether the signal that interrupted a call concerns the program: it has a listener, or CZMQ's own handler
 * ran. Without the addon the signal is unknown, so any signal listener counts, except one for SIGWINCH, which
 * Node installs for the terminal size.
 */
export function isSignalled(): boolean {
  if (interrupted.get?.() !== 0) return true
  const found = process.env.CZMQ_EVENT_LOOP === 'poll' ? null : addon()
  return found ? found.signalled() : process.eventNames().some(isRelevantSignal)
}

/** Whether a Ctrl-C listener is waiting to run on Windows, where Ctrl-C does not interrupt C calls. */
export function isCtrlCPending(): boolean {
  return platform.isWindows && addon()?.signalled() === true
}

function isRelevantSignal(name: string | symbol): boolean {
  return typeof name === 'string' && /^SIG(?!WINCH$)/.test(name)
}
