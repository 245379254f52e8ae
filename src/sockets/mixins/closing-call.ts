// What `end` and `drain` share: they close a socket once that loses nothing. The socket stays open while they wait,
// so it keeps its heartbeats, its authenticator and its reconnections.

import { abandonMessages, forgiveLosses } from '../../raw/io/delivery.ts'
import { internals, type Socket } from '../base/socket.ts'
import { type PollingCall, pollUntil, requirePatches } from '../io/polling.ts'
import { checkAbortedOptions, timeoutError, type WaitOptions } from '../io/waiting.ts'

/** What `end` or `drain` waits for. */
export interface ClosingCall {
  readonly name: string
  readonly isDone: (call: PollingCall, left: number) => Promise<boolean>
  /** Whether the call resolves although a timeout, an abort or a close has ended its wait. */
  readonly isDoneEnough?: () => boolean
  /** Called before the socket is closed, if the call resolves. */
  readonly onSuccess?: (call: PollingCall) => void
}

const results = new WeakMap<Socket, Promise<void>>()
const interrupted = new WeakSet<Socket>()

/** Whether the program has closed the socket during the wait. */
export function wasInterrupted(socket: Socket): boolean {
  return interrupted.has(socket)
}

/** Waits, and then closes the socket. The first check is synchronous. Further calls have the result of the first. */
export async function closeOnce(
  socket: Socket,
  closing: ClosingCall,
  options: WaitOptions | undefined,
): Promise<void> {
  requirePatches(closing.name)
  const { core, sender } = internals(socket)
  const call = { core, sender, timeout: checkAbortedOptions(options), signal: options?.signal }
  if (!results.has(socket)) {
    core.checkOpen()
    results.set(socket, closeWhenDone(socket, closing, call))
  }
  await results.get(socket)
}

async function closeWhenDone(socket: Socket, closing: ClosingCall, call: PollingCall): Promise<void> {
  const { core, sender } = call
  sender.refuseMessages()
  try {
    await waitUntilDone(closing, call)
    closing.onSuccess?.(call)
  } catch (error) {
    if (core.closed) interrupted.add(socket)
    // A borrowed handle stays open, so its messages are left to its owner
    else (core.isBorrowed ? forgiveLosses : abandonMessages)(core.pointer)
    sender.lastMessages.dropWaitingCalls()
    throw error
  } finally {
    socket.close()
  }
}

async function waitUntilDone(closing: ClosingCall, call: PollingCall): Promise<void> {
  try {
    if (await pollUntil(call, (left) => closing.isDone(call, left))) return
    const description = `${call.core.name}.${closing.name} has discarded the remaining messages, because it`
    throw timeoutError({ description }, call.timeout)
  } catch (error) {
    if (!closing.isDoneEnough?.()) throw error
  }
}
