import { AsyncResource } from 'node:async_hooks'
import { EventEmitter } from 'node:events'
import { invalidType } from '../../common/errors.ts'
import { queueMicrotask } from '../../common/timers.ts'
import type { Event } from '../monitor/events.ts'

export type UntypedListener = (event: unknown) => void

/** What {@link Listeners} needs of its observer. */
interface EventSource {
  isClosed(): boolean
  next(signal: AbortSignal): Promise<Event>
  /** Returns whether to emit an event. */
  screen(event: Event): boolean
  close(): void
}

/** The listeners of an observer. While there are any, it receives the events and emits them. */
export class Listeners {
  readonly #source: EventSource
  readonly #emitter = new EventEmitter()
  #isPumping = false
  #stopListening = new AbortController()

  constructor(source: EventSource) {
    this.#source = source
  }

  get isEmpty(): boolean {
    return this.#emitter.eventNames().length === 0
  }

  has(type: string): boolean {
    return this.#emitter.listenerCount(type) > 0
  }

  on(type: string, listener: (event: never) => void): void {
    this.#add(type, bindAsyncContext(listener))
  }

  once(type: string, listener: (event: never) => void): void {
    const bound: UntypedListener = bindAsyncContext(listener, () => this.#emitter.off(type, bound))
    this.#add(type, bound)
  }

  off(type: string, listener: (event: never) => void): void {
    this.#emitter.off(type, listener as UntypedListener)
    if (this.isEmpty) this.#stopListening.abort()
  }

  #add(type: string, listener: UntypedListener): void {
    this.#emitter.on(type, listener)
    if (this.#isPumping) return
    this.#isPumping = true
    void this.#pump()
  }

  /** It starts in a microtask, so listeners that are added together all get the first event. */
  async #pump(): Promise<void> {
    await Promise.resolve()
    while (!this.isEmpty && !this.#source.isClosed()) await this.#emitNext()
    this.#isPumping = false
  }

  async #emitNext(): Promise<void> {
    if (this.#stopListening.signal.aborted) this.#stopListening = new AbortController()
    const { signal } = this.#stopListening
    try {
      const event = await this.#source.next(signal)
      if (this.#source.screen(event)) this.#emit(event)
    } catch {
      if (!signal.aborted) this.#source.close()
    }
  }

  /** If a listener throws, the error becomes an uncaught exception, and later events are still emitted. */
  #emit(event: Event): void {
    try {
      this.#emitter.emit(event.type, event)
    } catch (error) {
      queueMicrotask(() => {
        throw error
      })
    }
  }
}

/**
 * Binds a listener to the current `AsyncLocalStorage` context. The wrapper's `listener` property lets an
 * EventEmitter find the original.
 */
function bindAsyncContext(listener: (event: never) => void, before?: () => void): UntypedListener {
  if (typeof listener !== 'function') throw invalidType('listener', 'a function', listener)
  const caller = new AsyncResource('czmq.events')
  function bound(this: unknown, event: unknown): void {
    before?.()
    caller.runInAsyncScope(listener as UntypedListener, this, event)
  }
  return Object.assign(bound, { listener })
}
