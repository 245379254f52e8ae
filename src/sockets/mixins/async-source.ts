// Sends the messages of an asynchronous source, for `sendMany`.

import { internals, type Socket } from '../base/socket.ts'
import { onEmptyLoop } from '../io/empty-loop.ts'
import type { Backlog, Unsent } from '../io/unsent.ts'
import { checkWaitOptions, Waiter, type WaitOptions } from '../io/waiting.ts'

const WAIT_FOR_ITERABLE = { description: 'the wait of sendMany for its iterable' }

/** Sends one message. */
export type Send<M> = (message: M) => Promise<void>

/**
 * Sends the messages of an async iterator. The iterator may never yield its next message, so the wait for it
 * is also ended by the signal, by the timeout, and by closing the socket.
 *
 * @param giveUp - Returns how the messages count that a close leaves unsent.
 */
export async function sendAsyncIterator<M>(
  socket: Socket,
  messages: AsyncIterator<M>,
  send: Send<M>,
  giveUp: () => Unsent,
  options: WaitOptions | undefined,
): Promise<void> {
  const { core, sender } = internals(socket)
  const call = new Waiter<void>()
  let isOver = false

  // Once the event loop has run empty, nothing is left that could feed the source, so exit loses nothing
  let source: 'awaited' | 'sending' | 'dry' = 'awaited'
  const stopWatching = onEmptyLoop(() => {
    if (source === 'awaited') source = 'dry'
  })
  const backlog: Backlog = (pass) => (pass && source === 'dry' ? 'nothing' : giveUp())
  sender.lastMessages.backlogs.add(backlog)

  const sendAll = async (timeout: number): Promise<void> => {
    for (;;) {
      const { done, value } = await nextWithTimeout(messages, timeout)
      if (done || isOver) return
      source = 'sending'
      await send(value)
      source = 'awaited'
    }
  }

  try {
    const timeout = checkWaitOptions(options, -1)
    core.checkOpen()
    sender.otherCalls ??= new Set()
    sender.otherCalls.add(call)
    call.armTimeoutAndSignal(-1, options?.signal, () => undefined)

    sendAll(timeout).then(
      () => call.resolve(),
      (error: unknown) => call.reject(error),
    )
    await call.promise
  } catch (error) {
    void closeIterator(messages)
    throw error
  } finally {
    isOver = true
    stopWatching()
    sender.lastMessages.backlogs.delete(backlog)
    sender.otherCalls?.delete(call)
  }
}

/** Resolves to the iterator's next result, or rejects after the timeout. */
function nextWithTimeout<M>(messages: AsyncIterator<M>, timeout: number): Promise<IteratorResult<M>> {
  const pending = messages.next()
  if (timeout < 0) return pending
  const waiter = new Waiter<IteratorResult<M>>()
  waiter.armTimeoutAndSignal(timeout, undefined, () => undefined, WAIT_FOR_ITERABLE)
  Promise.resolve(pending).then(
    (result) => waiter.resolve(result),
    (error: unknown) => waiter.reject(error),
  )
  return waiter.promise
}

/**
 * Calls an iterator's `return`. Do not await this function, because `return` may never finish. Its errors are
 * ignored, because `sendMany` has already failed.
 */
async function closeIterator(messages: AsyncIterator<unknown>): Promise<void> {
  try {
    await messages.return?.()
  } catch {}
}
