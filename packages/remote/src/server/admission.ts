import { Busy } from '../common/errors.ts'
import { CallContext, runAs } from '../interface/call-context.ts'
import { packFailure } from '../protocol/error-message.ts'
import { NONE, packed, type ServerHandshake, valueIn } from '../protocol/handshake.ts'
import type { Frame, Header, Packet } from '../protocol/messages.ts'
import type { Load } from '../session/connection-load.ts'
import type { Incoming } from '../transport/server-socket.ts'
import { addressKey, type Session } from './client-sessions.ts'

/** A message that arrived before its sender was accepted. */
export interface HeldMessage {
  readonly message: Incoming
  /** The time of arrival, from `performance.now()`. */
  readonly arrived: number
}

/** The options of an {@link Admission}. */
interface AdmissionOptions {
  handshake: ServerHandshake
  stacks: boolean
  /** The maximum number of held messages and running calls of one connection. */
  most: number
  /** Handles the messages of a client that was accepted. */
  release: (held: readonly HeldMessage[]) => void
}

/**
 * Accepts or rejects clients by running the daemon's handshake. It holds a client's messages until the
 * handshake has finished.
 */
export class Admission {
  readonly #handshake: ServerHandshake
  readonly #stacks: boolean
  readonly #most: number
  readonly #release: AdmissionOptions['release']
  readonly #waiting = new Map<string | number, HeldMessage[]>()

  constructor({ handshake, stacks, most, release }: AdmissionOptions) {
    this.#release = release
    this.#handshake = handshake
    this.#stacks = stacks
    this.#most = most
  }

  /**
   * Holds a message if its sender's handshake is still running, and returns whether it did.
   *
   * @throws {@link Busy} if too many messages are held.
   */
  holds(address: readonly Buffer[], load: () => Load, message: Incoming): boolean {
    const waiting = this.#waiting.size > 0 ? this.#waiting.get(addressKey(address)) : undefined
    if (waiting === undefined) return false
    const held = load()
    if (held.running >= this.#most) throw new Busy(`More than ${this.#most} messages wait for the handshake`)
    held.running++
    waiting.push({ message, arrived: performance.now() })
    return true
  }

  /**
   * Runs the handshake of a client. Never rejects.
   *
   * @param answer - Receives the reply for the client, and whether the client was accepted.
   */
  async admit(
    { link, caller, load }: Session,
    address: readonly Buffer[],
    packet: Packet,
    header: Header,
    answer: (frames: Frame[], isAccepted: boolean) => void,
  ): Promise<void> {
    const held: HeldMessage[] = []
    const id = addressKey(address)
    this.#waiting.set(id, held)
    const context = new CallContext({ caller, store: link.store })
    let isAccepted = false
    try {
      const value = await runAs(context, async () => this.#handshake(valueIn(packet)))
      const frames = packed('OK', header, value)
      isAccepted = true
      answer(frames, true)
    } catch (error) {
      const telling = { stacks: this.#stacks, references: NONE }
      answer(packFailure('FAIL', { refused: true }, error, telling), false)
    }
    context.end()
    this.#waiting.delete(id)
    load.running -= held.length
    if (isAccepted && held.length > 0) this.#release(held)
  }
}
