import type { Frame, Send } from '../../protocol/messages.ts'

/** The number of unconfirmed messages at which the peer is asked to confirm them. */
const MAX_UNCONFIRMED_MESSAGES = 64

interface ReleaseMessage {
  readonly frames: Frame[]
  /** A reply to this call id, or to a later one, shows that the peer has received the message. */
  nextCallId: number
}

/**
 * Sends CANCEL messages, and DROP messages that release references, reliably. The connection can break at any
 * moment, so they are kept and resent until the peer replies to a later PING. A DROP decrements a reference
 * count, so it has a sequence number with which the peer ignores duplicates.
 */
export class ReleaseSender {
  readonly #send: Send
  readonly #nextId: () => number
  readonly #requestConfirmation: () => Promise<unknown>
  #unconfirmed: ReleaseMessage[] = []
  #isConfirming = false

  /**
   * @param nextId - Returns the id of the next call.
   * @param requestConfirmation - Sends a PING, to which the peer always replies.
   */
  constructor(send: Send, nextId: () => number, requestConfirmation: () => Promise<unknown>) {
    this.#send = send
    this.#nextId = nextId
    this.#requestConfirmation = requestConfirmation
  }

  /** Sends a message now, or as soon as there is a connection. */
  send(frames: Frame[]): void {
    this.#unconfirmed.push({ frames, nextCallId: this.#nextId() })
    if (!this.#send(frames) || this.#isConfirming || this.#unconfirmed.length < MAX_UNCONFIRMED_MESSAGES)
      return
    this.#isConfirming = true
    const done = (): void => {
      this.#isConfirming = false
    }
    this.#requestConfirmation().then(done, done)
  }

  /**
   * Discards the messages that were sent before the call `id`, to which the peer has replied. This is valid
   * only for a call that cannot overtake earlier messages.
   */
  discardSentBefore(id: number): void {
    let known = 0
    while ((this.#unconfirmed[known]?.nextCallId ?? Number.POSITIVE_INFINITY) <= id) known++
    if (known > 0) this.#unconfirmed.splice(0, known)
  }

  /** Resends the unconfirmed messages after a reconnection. */
  resend(): void {
    for (const each of this.#unconfirmed) {
      each.nextCallId = this.#nextId()
      this.#send(each.frames)
    }
  }

  /** Discards all messages, because the peer has lost the session. */
  clear(): void {
    this.#unconfirmed = []
  }
}
