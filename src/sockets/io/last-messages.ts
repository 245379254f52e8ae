import { isExiting } from '../../raw/closing/exit-wait.ts'
import { LINGER } from '../../raw/generated/constants.ts'
import { liftMark } from '../../raw/io/delivery.ts'
import { readInteger } from '../../raw/io/socket-option-access.ts'
import type { Core } from './core.ts'
import { channels } from './diagnostics.ts'
import type { Frame } from './frames.ts'
import type { MessageWriter } from './message-writer.ts'

/** Passes a closing socket its last messages. Once libzmq has refused one, no later one is tried, to keep the order. */
export class LastMessages {
  readonly #core: Core
  readonly #writer: MessageWriter
  #isLifted = false
  #isFull = false

  constructor(core: Core, writer: MessageWriter) {
    this.#core = core
    this.#writer = writer
  }

  /** Makes room for all messages, unless the close will discard them anyway. They are in memory already. */
  makeRoom(): void {
    if (this.#isLifted) return
    this.#isLifted = true
    const { pointer, isBorrowed } = this.#core
    // The namespaces set their linger only at the close
    if (readInteger(pointer, LINGER) !== 0 || (isBorrowed && isExiting())) liftMark(pointer)
  }

  /** Returns whether libzmq has accepted the message that `getFrames` returns. */
  write(getFrames: () => Frame[]): boolean {
    if (this.#isFull) return false
    try {
      const frames = getFrames()
      this.#isFull = !this.#writer.writeQueued(frames)
      if (!this.#isFull && channels.send.hasSubscribers) this.#core.publish('send', { message: frames })
    } catch {
      this.#isFull = true
    }
    return !this.#isFull
  }
}
