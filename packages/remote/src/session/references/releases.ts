import type { Frame, Send } from '../../protocol/messages.ts'

/** The number of unconfirmed messages at which the peer is asked to confirm them. */
const MANY = 64

interface Release {
  readonly frames: Frame[]
  /** A reply to this call id, or to a later one, shows that the peer has received the message. */
  before: number
}

/**
 * Sends CANCEL and DROP messages reliably. The connection can break at any moment, so they are kept and
 * resent until the peer replies to a later PING. References are counted, so each DROP has a sequence number
 * and is applied only once.
 */
export class Releases {
  readonly #send: Send
  readonly #nextId: () => number
  readonly #ask: () => Promise<unknown>
  #kept: Release[] = []
  #asking = false

  /**
   * @param nextId - Returns the id of the next call.
   * @param ask - Sends a PING, to which the peer always replies.
   */
  constructor(send: Send, nextId: () => number, ask: () => Promise<unknown>) {
    this.#send = send
    this.#nextId = nextId
    this.#ask = ask
  }

  /** Sends a message now, or as soon as there is a connection. */
  say(frames: Frame[]): void {
    this.#kept.push({ frames, before: this.#nextId() })
    if (!this.#send(frames) || this.#asking || this.#kept.length < MANY) return
    this.#asking = true
    const over = (): void => {
      this.#asking = false
    }
    this.#ask().then(over, over)
  }

  /**
   * Forgets the messages that were sent before a call to which the peer has replied. That call must not have
   * overtaken them.
   */
  answered(id: number): void {
    let known = 0
    while ((this.#kept[known]?.before ?? Number.POSITIVE_INFINITY) <= id) known++
    if (known > 0) this.#kept.splice(0, known)
  }

  /** Resends the unconfirmed messages after a reconnection. */
  repeat(): void {
    for (const each of this.#kept) {
      each.before = this.#nextId()
      this.#send(each.frames)
    }
  }

  /** Discards all messages, because the peer has lost the session. */
  clear(): void {
    this.#kept = []
  }
}
