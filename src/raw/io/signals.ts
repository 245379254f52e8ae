import { platform } from '../../common/platform.ts'
import { addon } from '../library/addon.ts'
import { dataProperty } from '../library/data-symbols.ts'

const interrupted = dataProperty('zsys_interrupted')

/**
 * Whether a signal that has interrupted a call concerns the program: a listener is to run, or CZMQ's own handler was called.
 * Without the addon nothing tells which signal came, so any listener counts; but that of Node for the size of a terminal.
 */
export function isSignalled(): boolean {
  if (interrupted.get?.() !== 0) return true
  const found = process.env.CZMQ_EVENT_LOOP === 'poll' ? null : addon()
  return found ? found.signalled() : process.eventNames().some(isListenedTo)
}

/** Whether a listener for Ctrl-C is still to be called on Windows, where no call of C reports that. */
export function isCtrlCPending(): boolean {
  return platform.isWindows && addon()?.signalled() === true
}

function isListenedTo(name: string | symbol): boolean {
  return typeof name === 'string' && /^SIG(?!WINCH$)/.test(name)
}
