import { POLLOUT } from '../raw/generated/constants.ts'
import type { Core, WaitQueue } from '../sockets/io/core.ts'

/** A queue of messages that are waiting for room in a socket. */
export interface Backlog {
  /**
   * Passes messages to libzmq until it has no room, or the socket has used up its budget of messages for this
   * event loop iteration.
   */
  retry: () => void
}

/**
 * Waits until a socket has room, and then tells the backlog to retry. The messages stay in the backlog
 * meanwhile. This object refers to the backlog only while it waits, so an idle socket can be
 * garbage-collected.
 */
export class Writability implements WaitQueue {
  awaitedEvents: number = POLLOUT
  readonly #core: Core
  #backlog: Backlog | null = null

  constructor(core: Core) {
    this.#core = core
    core.add(this)
  }

  get waiting(): boolean {
    return this.#backlog !== null
  }

  /**
   * Whether the socket has no room for a message to any peer. Checking this first is cheaper than a failed
   * send.
   */
  get isFull(): boolean {
    this.#core.markUsed(this)
    return (this.#core.events() & POLLOUT) === 0
  }

  start(backlog: Backlog): void {
    if (this.waiting) return
    this.#core.wait()
    this.#backlog = backlog
    // Retry without waiting for an event, because there will be no event if the peer has already disconnected
    if (this.#core.eventReader.hidesSendErrors) this.#core.scheduleServe()
  }

  stop(): void {
    if (!this.waiting) return
    this.#backlog = null
    // Lets the process exit if no other call waits
    this.#core.scheduleServe()
  }

  /** Retries even if the socket has no room, because the attempt may report an error. */
  serve(): void {
    this.#backlog?.retry()
    if (!this.waiting) return
    this.awaitedEvents = this.isFull ? POLLOUT : 0
    // Retry once more. `isFull` reads the socket's events, which may make libzmq notice that its queue has
    // room, or that the peer has disconnected
    this.#backlog?.retry()
    if (this.waiting) this.#core.wait()
  }

  end(): void {
    this.#backlog = null
  }
}
