import type { EventEmitter } from 'node:events'
import { queueMicrotask } from '../common/timers.ts'
import { hasLostPeers } from '../raw/records/lost-peers.ts'
import { type Internals, internals, type Socket } from '../sockets/base/socket.ts'
import { isOutOfTurn } from '../sockets/io/inbox.ts'
import { keepAbortListener } from '../sockets/io/waiting.ts'
import { useBareMessage, warnIfPeerHasLeft } from './errors.ts'

/**
 * Emits a socket's messages as `message` events. Each message is taken from the socket just before it is
 * emitted, so a listener can pause or unsubscribe between any two messages. Messages are always emitted in a
 * microtask, never during another call on the socket.
 */
export class Reader {
  readonly #socket: Socket
  readonly #parts: Internals
  readonly #emitter: EventEmitter
  readonly #onReceive: () => void
  /** The controller that stops reading messages; null while the reader is paused. */
  #reading: AbortController | null = null

  constructor(socket: Socket, emitter: EventEmitter, onReceive: () => void) {
    this.#socket = socket
    this.#parts = internals(socket)
    this.#emitter = emitter
    this.#onReceive = onReceive
  }

  resume(): void {
    if (this.#reading || this.#socket.closed) return
    this.#reading = new AbortController()
    keepAbortListener(this.#reading.signal)
    this.#parts.core.scheduleServe()
    this.#wait(this.#reading.signal)
  }

  /**
   * Stops reading. Further messages stay in libzmq, whose high-water mark applies backpressure to the peer.
   */
  pause(): void {
    this.#reading?.abort()
    this.#reading = null
  }

  /** Returns the next message that was not emitted, or null. */
  read(): Buffer[] | null {
    if (this.#socket.closed) return null
    this.#parts.core.scheduleServe()
    try {
      return this.#take() ?? null
    } catch (error) {
      throw useBareMessage(error)
    }
  }

  #take(): Buffer[] | undefined {
    try {
      const message = this.#parts.receiver.take()
      if (message) this.#onReceive()
      return message
    } catch (error) {
      if (isOutOfTurn(error)) return undefined
      throw error
    }
  }

  #wait(signal: AbortSignal): void {
    if (signal.aborted || this.#socket.closed) return
    this.#parts.receiver.waitForMessage(signal).then(
      () => this.#emitAll(signal),
      (error: unknown) => {
        if (signal.aborted || this.#socket.closed) return
        // This error is reported only once, and the program may connect again
        if (hasLostPeers(this.#parts.core.pointer)) this.#wait(signal)
        else this.#reading = null
        this.#emitError(useBareMessage(error))
      },
    )
  }

  /** Emits messages until libzmq has no more or the budget is used up, and then waits again. */
  #emitAll(signal: AbortSignal): void {
    const { core } = this.#parts
    try {
      // `waitForMessage` has already charged the first message to the budget
      do {
        const frames = signal.aborted || core.closed ? undefined : this.#take()
        if (!frames) return
        if (!this.#emit(frames)) break
      } while (core.budget.take())
      core.scheduleServe()
    } catch {
      // Receiving has failed. `#wait` below receives again, and reports the error
      core.scheduleServe()
    } finally {
      this.#wait(signal)
    }
  }

  /**
   * Emits a message, and returns true. If a listener throws, emits the exception as `error` and returns
   * false.
   */
  #emit(frames: Buffer[]): boolean {
    try {
      if (frames.length === 1) this.#emitter.emit('message', frames[0])
      else this.#emitter.emit('message', ...frames)
      return true
    } catch (error) {
      this.#emitError(error)
      return false
    }
  }

  /**
   * Emits `error`. If `emit` throws, for example because there is no listener, rethrows in a microtask to
   * cause an uncaught exception instead of an unhandled rejection. An unhandled `EHOSTUNREACH` causes
   * only a warning.
   */
  #emitError(error: unknown): void {
    try {
      this.#emitter.emit('error', error)
    } catch (unhandled) {
      if (warnIfPeerHasLeft(unhandled)) return
      queueMicrotask(() => {
        throw unhandled
      })
    }
  }
}
