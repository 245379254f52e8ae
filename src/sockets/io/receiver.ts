import { AsyncResource } from 'node:async_hooks'
import { Spinner } from '../../event-loop/spinner.ts'
import { POLLIN } from '../../raw/generated/constants.ts'
import type { Core } from './core.ts'
import { Inbox, isOutOfTurn, MAX_PREFETCH, type ReceivedMessage } from './inbox.ts'
import { Queue } from './queue.ts'
import {
  checkWaitOptions,
  closedWhileWaitingError,
  timeoutError,
  Waiter,
  type WaitOptions,
} from './waiting.ts'

/** A waiting call. */
interface PendingReceive {
  /** Tries to complete the call with a message; returns whether the call is finished. */
  readonly serve: () => boolean
  readonly fail: (reason: unknown) => void
}

/** Receives without blocking. Calls that have to wait are served in order. */
export class Receiver extends Inbox {
  /** Receiving calls always wait for a message. */
  readonly awaitedEvents = POLLIN
  readonly #core: Core
  readonly #pending = new Queue<PendingReceive>()
  /** The default timeout in milliseconds; -1 means no limit. */
  timeout = -1
  #isDelivering = false
  #spin = 0
  #spinner: Spinner | null = null

  constructor(core: Core) {
    super(core)
    this.#core = core
    core.add(this)
  }

  get waiting(): boolean {
    return this.#pending.size > 0
  }

  /** How many microseconds a waiting call spins before the thread may sleep. */
  get spin(): number {
    return this.#spin
  }

  set spin(limit: number) {
    const poll = (): boolean => {
      if (this.waiting) this.#core.onReady()
      return this.waiting
    }
    this.#spin = limit
    this.#spinner = limit > 0 ? new Spinner(limit, { poll, yieldCore: this.#core.backend.yieldCore }) : null
  }

  readonly #take = (): ReceivedMessage | undefined => this.take()

  /** Resolves to the next message. Earlier calls are served first. */
  receive(options?: WaitOptions): Promise<ReceivedMessage> {
    return this.receiveWith(this.#take, options)
  }

  /**
   * Like {@link receive}, but resolves to the result of `take`, which returns undefined if no message has
   * arrived.
   */
  receiveWith<Form>(take: () => Form | undefined, options?: WaitOptions): Promise<Form> {
    let timeout = 0
    try {
      timeout = checkWaitOptions(options, this.timeout)
      this.#core.checkOpen()
      if (this.#pending.size === 0 && (this.#core.takeBudget() || timeout === 0)) {
        const message = take()
        if (message !== undefined) return Promise.resolve(message)
      }
      if (timeout === 0) return Promise.reject(timeoutError())
      return this.#wait(take, timeout, options?.signal)
    } catch (error) {
      if (timeout !== 0 && isOutOfTurn(error)) return this.#waitForTurn(take, timeout, options)
      return Promise.reject(this.publishIfOutOfTurn(error) as Error)
    }
  }

  /** Waits until a REQ or REP socket may receive. It is async because a getter of `options` may throw. */
  async #waitForTurn<Form>(
    take: () => Form | undefined,
    timeout: number,
    options: WaitOptions | undefined,
  ): Promise<Form> {
    return this.#wait(take, timeout, options?.signal)
  }

  /** Waits for the next message. Call it after {@link take} has returned undefined. */
  waitForNext(signal: AbortSignal): Promise<ReceivedMessage> {
    return this.timeout === 0 ? this.receive({ signal }) : this.#wait(this.#take, this.timeout, signal)
  }

  /**
   * Calls `deliver` with each batch of messages, until the socket is closed or `deliver` throws. Other calls
   * wait meanwhile.
   */
  consume(deliver: (messages: ReceivedMessage[]) => void, signal: AbortSignal | undefined): Promise<void> {
    const waiter = new Waiter<void>()
    const caller = new AsyncResource('czmq.consume')
    let isActive = true
    const deliverOrFail = (messages: ReceivedMessage[]): boolean => {
      try {
        caller.runInAsyncScope(deliver, undefined, messages)
      } catch (error) {
        isActive = false
        waiter.reject(error)
      }
      return isActive
    }
    const pending: PendingReceive = {
      serve: () => {
        this.#deliver(deliverOrFail)
        return !isActive
      },
      fail: (reason) => (this.#core.closed ? waiter.resolve() : waiter.reject(reason)),
    }
    // Serve once now, because the descriptor does not signal messages that arrived earlier
    this.#core.scheduleServe()
    return this.#enqueue(pending, waiter, -1, signal)
  }

  /**
   * Delivers available messages until `deliver` returns false. After a batch, it asks libzmq again only in
   * two cases: more messages may be queued, or the callback has used the socket, which may have consumed the
   * notification of a new message.
   */
  #deliver(deliver: (messages: ReceivedMessage[]) => boolean): void {
    // The callback may use the socket, which can lead back here. Do not call the callback recursively
    if (this.#isDelivering) return
    this.#isDelivering = true
    try {
      for (let first = this.take(); first; first = this.take()) {
        this.#spinner?.onMessage()
        const messages = this.takeMore([first], MAX_PREFETCH)
        const { useCount } = this.#core
        if (!deliver(messages) || this.#core.closed || !this.#core.hasBudget) return
        if (!this.mayHaveMore && useCount === this.#core.useCount) return
      }
    } finally {
      this.#isDelivering = false
    }
  }

  serve(): void {
    for (let next = this.#pending.peek(); next && this.#core.takeBudget(); next = this.#pending.peek()) {
      try {
        if (!next.serve()) break
      } catch (error) {
        if (isOutOfTurn(error)) {
          // Reading the events makes libzmq process the socket's pending commands. A receive that fails with
          // EFSM does not, so the descriptor would stay readable
          this.#core.events()
          break
        }
        next.fail(error)
      }
      this.#pending.shift()
      this.#spinner?.onMessage()
    }
    if (this.#pending.size > 0) this.#awaitMessage()
  }

  #awaitMessage(): void {
    this.#core.wait()
    this.#spinner?.begin()
  }

  override end(): void {
    super.end()
    for (const { fail } of this.#pending.drain()) fail(closedWhileWaitingError())
  }

  #wait<Form>(take: () => Form | undefined, timeout: number, signal: AbortSignal | undefined): Promise<Form> {
    const waiter = new Waiter<Form>()
    const pending: PendingReceive = {
      serve: () => {
        const message = take()
        if (message !== undefined) waiter.resolve(message)
        return message !== undefined
      },
      fail: (reason) => waiter.reject(reason),
    }
    return this.#enqueue(pending, waiter, timeout, signal)
  }

  #enqueue<Result>(
    pending: PendingReceive,
    waiter: Waiter<Result>,
    timeout: number,
    signal: AbortSignal | undefined,
  ): Promise<Result> {
    this.#pending.push(pending)
    try {
      waiter.armTimeoutAndSignal(timeout, signal, () => {
        this.#pending.remove(pending)
        this.#core.scheduleServe()
      })
      this.#awaitMessage()
    } catch (error) {
      this.#pending.remove(pending)
      waiter.reject(error)
    }
    return waiter.promise
  }
}
