import type { EventEmitter } from 'node:events'
import { queueMicrotask } from '../common/timers.ts'
import { internals, type Socket } from '../sockets/base/socket.ts'
import type { Readable } from '../sockets/mixins/readable.ts'
import { hasCode, useBareMessage } from './errors.ts'

/**
 * Receives a socket's messages with `consume`, and emits them as `message` events. They are always emitted in
 * a microtask, because `consume` may deliver during any call on the socket, even before the program has added
 * its listener.
 */
export class Reader {
  readonly #socket: Socket & Readable
  readonly #emitter: EventEmitter
  readonly #onReceive: () => void
  /** Received messages; those from `#next` on are still to be emitted. */
  #messages: Buffer[][] = []
  #next = 0
  #isScheduled = false
  /** Aborts the `consume` call; null while paused. */
  #consuming: AbortController | null = null

  constructor(socket: Socket & Readable, emitter: EventEmitter, onReceive: () => void) {
    this.#socket = socket
    this.#emitter = emitter
    this.#onReceive = onReceive
  }

  resume(): void {
    if (this.#consuming || this.#socket.closed) return
    this.#consuming = new AbortController()
    const { signal } = this.#consuming
    this.#schedule()
    this.#socket.consume(this.#deliver, { signal }).catch((error: unknown) => {
      if (signal.aborted) return
      this.#consuming = null
      queueMicrotask(() => this.#emitter.emit('error', useBareMessage(error)))
    })
  }

  /**
   * Stops reading. Further messages stay in libzmq, whose high-water mark applies backpressure to the peer.
   */
  pause(): void {
    this.#consuming?.abort()
    this.#consuming = null
  }

  /** Returns the next message that was not emitted, or null. */
  read(): Buffer[] | null {
    if (this.#socket.closed) return null
    const message = this.#next < this.#messages.length ? this.#messages[this.#next++] : this.#take()
    if (message) this.#onReceive()
    return message ?? null
  }

  /** Takes the next message. Unlike `tryReceive`, this also works while `consume` is pending. */
  #take(): Buffer[] | undefined {
    const { core, receiver } = internals(this.#socket)
    core.scheduleServe()
    try {
      return receiver.take()
    } catch (error) {
      if (hasCode(error, 'EFSM')) return undefined
      throw useBareMessage(error)
    }
  }

  readonly #deliver = (messages: Buffer[][]): void => {
    const isEmpty = this.#next === this.#messages.length
    this.#messages = isEmpty ? messages : this.#messages.slice(this.#next).concat(messages)
    this.#next = 0
    this.#schedule()
  }

  #schedule(): void {
    if (this.#isScheduled || !this.#canEmit) return
    this.#isScheduled = true
    queueMicrotask(this.#emitAll)
  }

  get #canEmit(): boolean {
    return this.#next < this.#messages.length && this.#consuming !== null && !this.#socket.closed
  }

  /**
   * Emits all received messages. If a listener throws, the exception is emitted as `error`, and the remaining
   * messages are emitted afterwards.
   */
  readonly #emitAll = (): void => {
    try {
      while (this.#canEmit) {
        const frames = this.#messages[this.#next++] ?? []
        this.#onReceive()
        if (frames.length === 1) this.#emitter.emit('message', frames[0])
        else this.#emitter.emit('message', ...frames)
      }
    } catch (error) {
      this.#emitter.emit('error', error)
    } finally {
      this.#isScheduled = false
      if (this.#next === this.#messages.length) [this.#messages, this.#next] = [[], 0]
      this.#schedule()
    }
  }
}
