import { commandOf, headerOrEmpty, type Packet, splitAddress } from '../protocol/messages.ts'
import type { Incoming } from '../transport/server-socket.ts'
import { addressKey } from './client-sessions.ts'

const callKey = (address: readonly Buffer[], id: unknown): string => `${id} ${addressKey(address)}`

/** The call that a message cancels, if it is a CANCEL. */
function cancelledBy({ frames }: Incoming): string | null {
  const parts = commandOf(frames) === 'CANCEL' ? splitAddress(frames) : null
  const id = parts && headerOrEmpty(parts.body[1]).id
  return parts && typeof id === 'number' ? callKey(parts.address, id) : null
}

/** The calls whose CANCEL was read and not handled yet. They are not started, so a daemon that was busy does no work for callers that have left. */
export class Cancellations {
  readonly #calls = new Set<string>()

  /** Notes the CANCELs among messages. */
  note(messages: readonly Incoming[]): void {
    for (const each of messages) {
      const call = cancelledBy(each)
      if (call !== null) this.#calls.add(call)
    }
  }

  /** Whether a message is a call that was cancelled. */
  has(address: readonly Buffer[], { command, header }: Packet): boolean {
    if (this.#calls.size === 0 || (command !== 'CALL' && command !== 'BATCH')) return false
    return this.#calls.has(callKey(address, header.id))
  }

  /** A message was handled. Returns whether it was a CANCEL. */
  forget(message: Incoming): boolean {
    const call = this.#calls.size > 0 ? cancelledBy(message) : null
    return call !== null && this.#calls.delete(call)
  }

  clear(): void {
    if (this.#calls.size > 0) this.#calls.clear()
  }
}
