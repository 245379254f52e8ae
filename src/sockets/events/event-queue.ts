import { CzmqError } from '../../common/errors.ts'
import { markHandled } from '../../endpoints/handshake-watch.ts'
import { type Source, sourceOf, stopMonitor } from '../../endpoints/monitors.ts'
import { onDestroy } from '../../handles/handle.ts'
import { attachments } from '../../raw/records/endpoints.ts'
import { pinSocket } from '../context/shared.ts'
import { Core } from '../io/core.ts'
import { Receiver } from '../io/receiver.ts'
import { checkWaitOptions, type WaitOptions } from '../io/waiting.ts'
import { decodeEvent } from '../monitor/decode.ts'
import { takeEarlyMonitor } from '../monitor/early.ts'
import type { Event } from '../monitor/events.ts'
import { monitor, trackHandshake, warnIfRejected } from '../monitor/index.ts'
import { publishPeerEvent } from '../monitor/peer-traces.ts'
import { limitLastEvents } from './last-events.ts'
import { UnreadEvents } from './unread-events.ts'

/**
 * The events of a socket that its observer has not handed out yet. They wait in libzmq's queue, behind the older ones
 * that were saved because the socket was closed or nothing read them.
 */
export class EventQueue {
  /** The core of the PAIR socket that receives the events. */
  readonly core: Core
  readonly source: Source
  readonly #observed: Core
  readonly #receiver: Receiver
  readonly #saved = new UnreadEvents()
  /** The number of `bind` events to skip, because their calls finished before the observer was created. */
  #finishedBinds: number
  /** Whether the program has not asked for an event since the last {@link trim}. */
  #isIdle = false
  /** Whether the program has called `receive`, and so sees events of every type. */
  hasReceived = false
  /** Whether the program hears of a rejected key. */
  readonly #hearsRejections: () => boolean

  /** Starts the monitor of a socket, or takes over the one that its first `bind` or `connect` has started. */
  constructor(observed: Core, listensToRejections: () => boolean) {
    const early = takeEarlyMonitor(observed)
    const pair = early?.pair ?? monitor(observed.handle)
    this.#finishedBinds = early?.finishedBinds ?? 0
    onDestroy(pair, pinSocket())

    this.core = new Core(pair, 'monitor')
    this.core.name = 'Observer'
    this.#receiver = new Receiver(this.core)
    this.#observed = observed
    this.source = sourceOf(observed.handle)
    this.#hearsRejections = () => this.hasReceived || listensToRejections()
  }

  /** Whether there are no more events. */
  get closed(): boolean {
    return this.core.closed && this.#saved.last === undefined
  }

  /** Whether a call waits for an event. */
  get isAwaited(): boolean {
    return this.#receiver.waiting
  }

  /** Whether libzmq still sends the socket's events to this queue. */
  get isCurrent(): boolean {
    return this.source.pair === this.core.pointer
  }

  async next(options?: WaitOptions): Promise<Event> {
    checkWaitOptions(options, -1)
    this.#isIdle = false
    const saved = this.#saved.take()
    if (saved) return saved
    if (this.core.closed) throw new CzmqError('EBADF', 'EBADF: the observer is closed', { errno: 9 })

    let event: Event
    try {
      event = decodeEvent(await this.#receiver.receive(options))
    } catch (error) {
      // `#finish` ends the wait, and leaves its events
      if (this.core.closed && !this.closed) return this.next()
      throw error
    }

    if (this.#consumeFinishedBind(event)) return this.next(options)
    this.#track(event)
    return event
  }

  /** Discards the events, and rejects the waiting calls. */
  close(): void {
    this.#saved.clear()
    this.#closeCore()
  }

  /**
   * Limits the unread events, because libzmq's queue has no limit. It waits for a whole interval without a
   * read, so that a slow loop around `receive` loses nothing.
   */
  trim({ hasReader }: { hasReader: boolean }): void {
    const wasIdle = this.#isIdle
    this.#isIdle = !hasReader
    if (!wasIdle || hasReader) return

    for (const event of this.#save()) {
      if (this.hasReceived) warnIfRejected(this.source, event)
      this.#track(event)
    }
    this.#saved.trim()
  }

  /** Call it just before the observed socket is closed. */
  beforeSocketCloses({ hasReader }: { hasReader: boolean }): void {
    // Closing may wait for a handshake in progress, so first update the handshake state from the events that
    // the program has not received yet
    for (const each of this.#receiver.peekAll()) trackHandshake(this.source, decodeEvent(each))
    if (!hasReader) {
      this.#finish()
      return
    }

    // With inproc, libzmq delays the `end` event until the socket's peers are used or its endpoint is bound.
    // Stopping the monitor sends that event at once
    if (attachments.get(this.#observed.pointer)?.usesInproc && this.isCurrent) stopMonitor(this.source)
    const undoLimit = limitLastEvents(this.core, () => this.#finish())
    onDestroy(this.core.handle, undoLimit)
  }

  /** Stops waiting for libzmq's events of a closed socket. Saves the queued ones, and adds an `end` event. */
  #finish(): void {
    this.#save()
    if (this.#saved.last?.type !== 'end') this.#saved.add([{ type: 'end' }])
    this.#closeCore()
  }

  /** Moves the events out of libzmq's queue, and returns them. */
  #save(): Event[] {
    const events: Event[] = []
    try {
      for (let frames = this.#receiver.take(); frames; frames = this.#receiver.take()) {
        const event = decodeEvent(frames)
        if (!this.hasReceived) warnIfRejected(this.source, event)
        if (!this.#consumeFinishedBind(event)) events.push(event)
      }
    } catch {
      // The context was terminated, so there are no more events
    }
    this.#saved.add(events)
    return events
  }

  #track(event: Event): void {
    publishPeerEvent(this.#observed, event)
    trackHandshake(this.source, event)
    if (event.type !== 'end') return
    if (this.isCurrent) this.source.pair = null
    this.#closeCore()
  }

  #consumeFinishedBind({ type }: Event): boolean {
    return (type === 'bind' || type === 'bind:error') && this.#finishedBinds-- > 0
  }

  #closeCore(): void {
    if (this.#hearsRejections()) markHandled(this.source)
    this.core.close()
  }
}
