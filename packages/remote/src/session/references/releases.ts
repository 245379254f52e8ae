import type { Frame, Send } from '../../protocol/messages.ts'

/** The number of unconfirmed messages at which the peer is asked to confirm them. */
const MAX_UNCONFIRMED_MESSAGES = 64

interface ReleaseMessage {
  readonly frames: Frame[]
  /** The id of the first call that was made after this message. */
  readonly nextCallId: number
  /**
   * The id that the next call had when this message was last sent. A reply to a confirming PING with this id or
   * a higher one shows that the peer has received the message.
   */
  confirmingId: number
}

/**
 * Sends CANCEL and DROP messages reliably. The connection can break at any moment, so each message is kept
 * until the peer has replied to a later PING, and is resent after a reconnection.
 *
 * The peer may therefore get a message twice. A DROP decrements a reference count, so it has a sequence
 * number by which the peer recognises duplicates.
 */
export class ReleaseSender {
  readonly #send: Send
  readonly #nextId: () => number
  readonly #requestConfirmation: () => Promise<unknown>
  #unconfirmed: ReleaseMessage[] = []
  #isConfirming = false

  /**
   * Creates the sender of a link's CANCEL and DROP messages.
   *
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
    const nextCallId = this.#nextId()
    this.#unconfirmed.push({ frames, nextCallId, confirmingId: nextCallId })
    if (!this.#send(frames) || this.#isConfirming || this.#unconfirmed.length < MAX_UNCONFIRMED_MESSAGES)
      return
    this.#isConfirming = true
    const endConfirmation = (): void => {
      this.#isConfirming = false
    }
    this.#requestConfirmation().then(endConfirmation, endConfirmation)
  }

  /**
   * Stops keeping the messages that were sent before the call `id`, because they have arrived.
   *
   * Call this method only after the peer has replied to that call, and only if that call cannot have
   * overtaken earlier messages. The PING of `Link.waitUntilRead` never overtakes them, but an ordinary call
   * can.
   */
  discardSentBefore(id: number): void {
    let confirmedCount = 0
    while ((this.#unconfirmed[confirmedCount]?.confirmingId ?? Number.POSITIVE_INFINITY) <= id)
      confirmedCount++
    if (confirmedCount > 0) this.#unconfirmed.splice(0, confirmedCount)
  }

  /**
   * Begins to resend the unconfirmed messages after a reconnection. The returned function resends those that
   * preceded the call `id`, so that they keep their places among the calls.
   */
  beginResend(): (id: number) => void {
    const messages = this.#unconfirmed.values()
    let next = messages.next().value
    return (id) => {
      for (; next && next.nextCallId <= id; next = messages.next().value) {
        next.confirmingId = this.#nextId()
        this.#send(next.frames)
      }
    }
  }

  /** Discards all messages, because the peer has lost the session. */
  clear(): void {
    this.#unconfirmed = []
  }
}
