import { invalidType } from '../../common/errors.ts'
import type { Socket } from '../base/socket.ts'
import { internals } from '../base/socket.ts'
import { SENT } from '../io/sender.ts'
import { checkWait, Waiter, type WaitOptions } from '../io/waiting.ts'

/** Sends one message. */
type Send<M> = (message: M) => Promise<void>

/**
 * Sends by `send` what an iterable gives, in its order.
 *
 * @throws TypeError (rejects with) `ERR_INVALID_ARG_TYPE` for what is none.
 */
export async function sendEach<M>(
  socket: Socket,
  messages: Iterable<M> | AsyncIterable<M>,
  send: Send<M>,
  options: WaitOptions | undefined,
): Promise<void> {
  checkMessages(messages)
  if (isAsync(messages)) return sendAsTheyCome(socket, messages[Symbol.asyncIterator](), send, options)
  for (const message of messages) {
    const sending = send(message)
    // To await what is settled would take longer than to send it
    if (sending !== SENT) await sending
  }
}

/** A text is a message, and no list of its characters. */
function checkMessages(value: unknown): void {
  if (typeof value === 'object' && value !== null) {
    const { [Symbol.asyncIterator]: later, [Symbol.iterator]: now } = value as Partial<
      AsyncIterable<unknown> & Iterable<unknown>
    >
    if (typeof (later ?? now) === 'function') return
  }
  throw invalidType('messages', 'an iterable or an async iterable', value)
}

function isAsync<M>(messages: Iterable<M> | AsyncIterable<M>): messages is AsyncIterable<M> {
  return Symbol.asyncIterator in messages && typeof messages[Symbol.asyncIterator] === 'function'
}

/**
 * The next message may never come, because that is the business of others: so the signal, the time-out and the end of the
 * socket end the call whatever it waits for.
 */
async function sendAsTheyCome<M>(
  socket: Socket,
  messages: AsyncIterator<M>,
  send: Send<M>,
  options: WaitOptions | undefined,
): Promise<void> {
  const { core, sender } = internals(socket)
  const call = new Waiter<void>()
  let isOver = false
  const sendAll = async (timeout: number): Promise<void> => {
    for (;;) {
      const { done, value } = await next(messages, timeout)
      if (done || isOver) return
      await send(value)
    }
  }
  try {
    const timeout = checkWait(options, -1)
    core.checkOpen()
    sender.sendManyCalls ??= new Set()
    sender.sendManyCalls.add(call)
    call.armTimeoutAndSignal(-1, options?.signal, () => undefined)
    sendAll(timeout).then(
      () => call.resolve(),
      (error: unknown) => call.reject(error),
    )
    await call.promise
  } catch (error) {
    void leave(messages)
    throw error
  } finally {
    isOver = true
    sender.sendManyCalls?.delete(call)
  }
}

/** What comes next, if it does in time. */
function next<M>(messages: AsyncIterator<M>, timeout: number): Promise<IteratorResult<M>> {
  const coming = messages.next()
  if (timeout < 0) return coming
  const waiter = new Waiter<IteratorResult<M>>()
  waiter.armTimeoutAndSignal(timeout, undefined, () => undefined)
  Promise.resolve(coming).then(
    (result) => waiter.resolve(result),
    (error: unknown) => waiter.reject(error),
  )
  return waiter.promise
}

/** Tells an iterator that nobody wants more. It may be as slow in this as in everything, and there is nobody to tell of errors. */
async function leave(messages: AsyncIterator<unknown>): Promise<void> {
  try {
    await messages.return?.()
  } catch {}
}
