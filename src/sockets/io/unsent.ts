// Adds the messages that JavaScript still holds at a socket's close to libzmq's account of delivery. The account knows
// whether that is a loss, by the socket's type and linger.

import { queueMicrotask, setImmediate } from '../../common/timers.ts'
import { addExitHook, removeExitHook } from '../../handles/exit-hook.ts'
import { isExiting, printDiscarded } from '../../raw/closing/exit-wait.ts'
import { LINGER } from '../../raw/generated/constants.ts'
import { holdAccount } from '../../raw/io/delivery.ts'
import { readInteger } from '../../raw/io/socket-option-access.ts'
import type { Pointer } from '../../raw/types.ts'
import type { MessageLike } from './frames.ts'

/**
 * What a close leaves unsent:
 * - `failing`: messages whose calls or callbacks are about to fail
 * - `failing later`: messages whose call fails only after {@link awaitForgiveness}
 * - `lost`: messages without a call
 */
export type Unsent = 'nothing' | 'failing' | 'failing later' | 'lost'

/** Gives libzmq a message beyond the high-water mark, and returns whether it was taken. */
export type Pass = (message: MessageLike | MessageLike[]) => boolean

/**
 * Messages that have not reached `send` yet. It is called when the socket closes, and passes those that it may.
 * With null, `end` asks whether it may still have a message, now or later.
 */
export type Backlog = (pass: Pass | null) => Unsent

/** Call it just before the socket is closed. `endCalls` settles the calls, and returns what they leave. */
export function countUnsent(socket: Pointer, endCalls: () => readonly Unsent[]): void {
  // The program learns of a failed call in a microtask, unless it exits first. This one must precede that handler,
  // which may exit, too
  let forgive: (() => void) | undefined
  queueMicrotask(() => forgive?.())

  const unsent = endCalls()
  if (unsent.every((each) => each === 'nothing')) return
  const release = holdAccount(socket) ?? imitateAccount(socket)
  if (isExiting() || unsent.includes('lost')) {
    release({ hasUnsent: true })
    return
  }

  const hook = { end: () => release({ hasUnsent: true }) }
  addExitHook(hook)
  const dropLoss = (): void => {
    if (isExiting()) return
    removeExitHook(hook)
    release({ hasUnsent: false })
  }
  if (unsent.includes('failing later')) setImmediate(dropLoss)
  else forgive = dropLoss
}

/**
 * Resolves once the messages that are `failing later` no longer count as lost. Their call then fails in a turn of the
 * event loop of its own. So an exit either counts the loss, or follows the call's handler or its unhandled rejection.
 */
export function awaitForgiveness(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}

/** A system's libzmq has no account, so the loss is only printed. */
function imitateAccount(socket: Pointer): (outcome: { hasUnsent: boolean }) => void {
  const acceptsLoss = readInteger(socket, LINGER) !== -1
  return ({ hasUnsent }) => {
    if (hasUnsent && !acceptsLoss) printDiscarded()
  }
}
