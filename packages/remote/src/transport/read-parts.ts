// `setImmediate` is imported, because fake timers in a program's tests replace the global function
import { setImmediate } from 'node:timers'
import { MESSAGES_PER_READ } from './server-socket.ts'

/** Takes some messages of a read. `hasRest` is true unless they are its last. */
type Deliver<Message> = (messages: readonly Message[], hasRest: boolean) => void

/**
 * Delivers the messages of one read. If joined frames have made them more than a read may have, it delivers one part
 * in each event loop iteration, so that other work continues. It then returns a promise, which the next read must await.
 */
export function deliverInParts<Message>(
  messages: readonly Message[],
  deliver: Deliver<Message>,
): Promise<void> | undefined {
  if (messages.length > MESSAGES_PER_READ) return deliverSlowly(messages, deliver)
  deliver(messages, false)
  return undefined
}

async function deliverSlowly<Message>(
  messages: readonly Message[],
  deliver: Deliver<Message>,
): Promise<void> {
  for (let start = 0; start < messages.length; start += MESSAGES_PER_READ) {
    if (start > 0) await new Promise((resolve) => setImmediate(resolve))
    const end = start + MESSAGES_PER_READ
    deliver(messages.slice(start, end), end < messages.length)
  }
}
