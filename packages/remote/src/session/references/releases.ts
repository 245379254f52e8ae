import type { Frame, Send } from '../../protocol/messages.ts'

/** So many are kept before the other side is asked whether it has them. */
const MANY = 64

interface Release {
  readonly frames: Frame[]
  /** The other side has it when it has answered this call, or a later one. */
  before: number
}

/**
 * Sends CANCEL and DROP: calls that were given up, and references that are no longer used. The connection can break at that moment, so they are kept,
 * and sent again until a PING that was sent after them is answered. References are counted, so a DROP has a number and is applied once.
 */
export class Releases {
  readonly #send: Send
  readonly #nextId: () => number
  readonly #ask: () => Promise<unknown>
  #kept: Release[] = []
  #asking = false

  /**
   * @param nextId - The id of the next call.
   * @param ask - Makes a call that is always answered.
   */
  constructor(send: Send, nextId: () => number, ask: () => Promise<unknown>) {
    this.#send = send
    this.#nextId = nextId
    this.#ask = ask
  }

  /** Sends it, now or as soon as there is a connection. */
  say(frames: Frame[]): void {
    this.#kept.push({ frames, before: this.#nextId() })
    if (!this.#send(frames) || this.#asking || this.#kept.length < MANY) return
    this.#asking = true
    const over = (): void => {
      this.#asking = false
    }
    this.#ask().then(over, over)
  }

  /** The other side has read all that was sent before a call: one that nothing overtakes. */
  answered(id: number): void {
    let known = 0
    while ((this.#kept[known]?.before ?? Number.POSITIVE_INFINITY) <= id) known++
    if (known > 0) this.#kept.splice(0, known)
  }

  /** There is a connection again: what may have been lost is sent once more. */
  repeat(): void {
    for (const each of this.#kept) {
      each.before = this.#nextId()
      this.#send(each.frames)
    }
  }

  /** The other side has forgotten everything. */
  clear(): void {
    this.#kept = []
  }
}
