// Waits for a state of the patched libzmq by polling. So the waits need no monitor, and other calls pay nothing for them.

import { CzmqError } from '../../common/errors.ts'
import { clearTimeout, monotonicTime, setTimeout } from '../../common/timers.ts'
import { isPatched } from '../../raw/io/libzmq-build.ts'
import type { Core } from './core.ts'
import type { Sender } from './sender.ts'
import { closedWhileWaitingError, Waiter } from './waiting.ts'

/** A call that polls a socket. */
export interface PollingCall {
  readonly core: Core
  readonly sender: Sender
  /** In milliseconds; -1 means no limit. */
  readonly timeout: number
  readonly signal: AbortSignal | undefined
}

const MAX_PAUSE_MS = 50

/** @throws {@link CzmqError} `ENOTSUP` with a system's libzmq. */
export function requirePatches(feature: string): void {
  if (isPatched()) return
  throw new CzmqError('ENOTSUP', `ENOTSUP: ${feature} needs czmq's own libzmq, but the system's is loaded`)
}

/**
 * Resolves to false after the timeout. The last check begins after the deadline, in case the thread was blocked.
 * `isDone` gets the milliseconds that are left.
 */
export async function pollUntil(
  call: PollingCall,
  isDone: (left: number) => boolean | Promise<boolean>,
): Promise<boolean> {
  const deadline = call.timeout < 0 ? Number.POSITIVE_INFINITY : monotonicTime() + call.timeout
  call.signal?.throwIfAborted()
  for (let delay = 1; ; delay = Math.min(delay * 2, MAX_PAUSE_MS)) {
    const left = deadline - monotonicTime()
    if (await isDone(Math.max(left, 0))) return true
    if (left <= 0) return false
    await pause(call, Math.min(delay, left))
  }
}

/** Waits for some time. Rejects if the signal is aborted, or the socket is closed. */
export async function pause({ core, sender, signal }: PollingCall, milliseconds: number): Promise<void> {
  if (core.closed) throw closedWhileWaitingError()
  const waiter = new Waiter<void>()
  const timer = setTimeout(() => waiter.resolve(), milliseconds)
  sender.otherCalls ??= new Set()
  sender.otherCalls.add(waiter)
  try {
    waiter.armTimeoutAndSignal(-1, signal, () => undefined)
    await waiter.promise
  } finally {
    clearTimeout(timer)
    sender.otherCalls.delete(waiter)
  }
  if (core.closed) throw closedWhileWaitingError()
}
