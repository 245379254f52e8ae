import { findId } from '../protocol/json-scan.ts'
import { findCommand, type Packet, splitAddress } from '../protocol/messages.ts'
import type { IncomingMessage } from '../transport/server-socket.ts'
import { toAddressKey } from './client-sessions.ts'

const callKey = (address: readonly Buffer[], id: unknown): string => `${id} ${toAddressKey(address)}`

/** Returns the key of the call that a message cancels, or null if it is not a CANCEL. */
function getCancelledCall({ frames }: IncomingMessage): string | null {
  const parts = findCommand(frames) === 'CANCEL' ? splitAddress(frames) : null
  const id = parts && findId(parts.body[1])
  return parts && typeof id === 'number' ? callKey(parts.address, id) : null
}

/**
 * The calls for which a CANCEL has been read, but not handled yet. The daemon skips these calls, so that it
 * does no work for callers that gave up while it was busy.
 */
export class Cancellations {
  readonly #calls = new Set<string>()

  /** Records the CANCELs among these messages. */
  recordCancels(messages: readonly IncomingMessage[]): void {
    for (const each of messages) {
      const call = getCancelledCall(each)
      if (call !== null) this.#calls.add(call)
    }
  }

  /** Whether a message is a call that was cancelled. */
  has(address: readonly Buffer[], { command, header }: Packet): boolean {
    if (this.#calls.size === 0 || (command !== 'CALL' && command !== 'BATCH')) return false
    return this.#calls.has(callKey(address, header.id))
  }

  /** Forgets a CANCEL that has been handled. Returns whether the message was a recorded CANCEL. */
  forget(message: IncomingMessage): boolean {
    const call = this.#calls.size > 0 ? getCancelledCall(message) : null
    return call !== null && this.#calls.delete(call)
  }

  clear(): void {
    if (this.#calls.size > 0) this.#calls.clear()
  }
}
