import { isExiting } from '../../raw/closing/exit-wait.ts'
import { CHANNEL, LINGER, PAIR, PUSH, SCATTER } from '../../raw/generated/constants.ts'
import { liftMark } from '../../raw/io/delivery.ts'
import { readInteger } from '../../raw/io/socket-option-access.ts'
import { typeOf } from '../../raw/io/socket-state.ts'
import type { Core } from './core.ts'
import { channels } from './diagnostics.ts'
import type { Frame, MessageLike } from './frames.ts'
import type { MessageWriter } from './message-writer.ts'
import { type Backlog, countUnsent, type Pass, type Unsent } from './unsent.ts'
import { closedWhileWaitingError, type Waiter } from './waiting.ts'

/** These types expect no reply, so nothing else would reveal a lost message. */
const ONE_WAY_TYPES: readonly number[] = [PUSH, PAIR, SCATTER, CHANNEL]

/** A `send` that waits for room. */
export interface PendingSend {
  readonly frames: Frame[]
  readonly waiter: Waiter<void>
}

/** Checks a message, and returns its frames. */
type Prepare = (message: MessageLike | MessageLike[]) => Frame[]

/** Passes a closing socket its last messages. Once libzmq has refused one, no later one is tried, to keep the order. */
export class LastMessages {
  /** The queues in front of `send`. One that refers to the socket keeps it alive, and so stays only while it has messages. */
  readonly backlogs: Set<Backlog> = new Set()
  readonly #core: Core
  readonly #writer: MessageWriter
  readonly #prepare: Prepare
  /** Whether a failed call has already reported the messages that the close will leave. */
  #dropsWaitingCalls = false
  #isLifted = false
  #isFull = false

  constructor(core: Core, writer: MessageWriter, prepare: Prepare) {
    this.#core = core
    this.#writer = writer
    this.#prepare = prepare
  }

  /** Whether a `sendMany` or a stream is still feeding the socket. */
  get hasBacklog(): boolean {
    return this.backlogs.values().some((backlog) => backlog(null) !== 'nothing')
  }

  /** Makes the close reject the waiting sends, instead of passing their messages to libzmq. */
  dropWaitingCalls(): void {
    this.#dropsWaitingCalls = true
  }

  /** Makes room for all messages, unless the close will discard them anyway. They are in memory already. */
  makeRoom(): void {
    if (this.#isLifted) return
    this.#isLifted = true
    const { pointer, isBorrowed } = this.#core
    // The namespaces set their linger only at the close
    if (readInteger(pointer, LINGER) !== 0 || (isBorrowed && isExiting())) liftMark(pointer)
  }

  /** Passes libzmq the waiting sends that it accepts, and rejects the others. The backlogs follow. */
  end(pending: readonly PendingSend[]): void {
    countUnsent(this.#core.pointer, () => {
      const unsent = [this.#endPending(pending)]
      for (const backlog of this.backlogs) unsent.push(backlog(this.#pass))
      this.backlogs.clear()
      return this.#dropsWaitingCalls ? [] : unsent
    })
  }

  #endPending(pending: readonly PendingSend[]): Unsent {
    if (pending.length > 0 && this.#mustTakeAll()) this.makeRoom()
    let unsent: Unsent = 'nothing'
    for (const { frames, waiter } of pending) {
      if (!this.#dropsWaitingCalls && this.#write(() => frames)) waiter.resolve()
      else {
        waiter.reject(closedWhileWaitingError())
        unsent = 'failing'
      }
    }
    return unsent
  }

  /** Whether libzmq must take every waiting send, because the socket promises delivery, or exit hides a rejection. */
  #mustTakeAll(): boolean {
    if (isExiting()) return true
    const { pointer, isBorrowed } = this.#core
    // A borrowed handle stays open, and keeps its high-water mark
    if (isBorrowed || this.#dropsWaitingCalls) return false
    return readInteger(pointer, LINGER) === -1 && ONE_WAY_TYPES.includes(typeOf(pointer))
  }

  readonly #pass: Pass = (message) => {
    this.makeRoom()
    return this.#write(() => this.#prepare(message))
  }

  /** Returns whether libzmq has accepted the message that `getFrames` returns. */
  #write(getFrames: () => Frame[]): boolean {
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
