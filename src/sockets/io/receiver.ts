import { POLLIN } from '../../raw/generated/constants.ts'
import type { Core } from './core.ts'
import { Inbox, isOutOfTurn, PREFETCH, type ReceivedMessage } from './inbox.ts'
import { Queue } from './queue.ts'
import { checkWait, closedWhileWaiting, timedOut, Waiter, type WaitOptions } from './waiting.ts'

/** A waiting call. */
interface Pending {
  /** Takes a message and answers the call: whether there was one. */
  readonly serve: () => boolean
  readonly fail: (reason: unknown) => void
}

/** Receiving without blocking: calls wait, and are served in their order. */
export class Receiver extends Inbox {
  /** Nothing had come. */
  readonly awaitedEvents = POLLIN
  readonly #core: Core
  readonly #pending = new Queue<Pending>()
  /** Milliseconds that a call waits unless it says otherwise; -1 for ever. */
  timeout = -1
  #isDelivering = false

  constructor(core: Core) {
    super(core)
    this.#core = core
    core.add(this)
  }

  get waiting(): boolean {
    return this.#pending.size > 0
  }

  readonly #take = (): ReceivedMessage | undefined => this.take()

  /** The next message, for calls that have been waiting none the longer. */
  receive(options?: WaitOptions): Promise<ReceivedMessage> {
    return this.receiveBy(this.#take, options)
  }

  /** {@link receive} in another form: `take` answers undefined when no message has come. */
  receiveBy<Form>(take: () => Form | undefined, options?: WaitOptions): Promise<Form> {
    let timeout = 0
    try {
      timeout = checkWait(options, this.timeout)
      this.#core.checkOpen()
      if (this.#pending.size === 0 && (this.#core.takeBudget() || timeout === 0)) {
        const message = take()
        if (message !== undefined) return Promise.resolve(message)
      }
      if (timeout === 0) return Promise.reject(timedOut())
      return this.#wait(take, timeout, options?.signal)
    } catch (error) {
      if (timeout !== 0 && isOutOfTurn(error)) return this.#waitForTurn(take, timeout, options)
      return Promise.reject(this.publishRefusal(error) as Error)
    }
  }

  /** Asynchronous, because options of the caller may throw when they are read. */
  async #waitForTurn<Form>(
    take: () => Form | undefined,
    timeout: number,
    options: WaitOptions | undefined,
  ): Promise<Form> {
    return this.#wait(take, timeout, options?.signal)
  }

  /** The next message, after {@link take} has found none. */
  waitForNext(signal: AbortSignal): Promise<ReceivedMessage> {
    return this.timeout === 0 ? this.receive({ signal }) : this.#wait(this.#take, this.timeout, signal)
  }

  /** Has a function called with all that comes, until the socket is closed or it throws; others wait meanwhile. */
  consume(deliver: (messages: ReceivedMessage[]) => void, signal: AbortSignal | undefined): Promise<void> {
    const waiter = new Waiter<void>()
    let isActive = true
    const guarded = (messages: ReceivedMessage[]): boolean => {
      try {
        deliver(messages)
      } catch (error) {
        isActive = false
        waiter.reject(error)
      }
      return isActive
    }
    const pending: Pending = {
      serve: () => {
        this.#deliver(guarded)
        return !isActive
      },
      fail: (reason) => (this.#core.closed ? waiter.resolve() : waiter.reject(reason)),
    }
    // What has come before is not told again
    this.#core.scheduleServe()
    return this.#queue(pending, waiter, -1, signal)
  }

  /**
   * Delivers what has come, as long as that is wanted. Looks again only when there may be more: also when the socket was used meanwhile, which may
   * have taken in the news of that.
   */
  #deliver(deliver: (messages: ReceivedMessage[]) => boolean): void {
    // What it does with the socket must not call it again
    if (this.#isDelivering) return
    this.#isDelivering = true
    try {
      for (let first = this.take(); first; first = this.take()) {
        const messages = this.takeMore([first], PREFETCH)
        const { uses } = this.#core
        if (!deliver(messages) || this.#core.closed || !this.#core.hasBudget) return
        if (!this.mayHaveMore && uses === this.#core.uses) return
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
          // Takes in what has come for the next turn: receiving does not, and the descriptor would tell of it a hundred times
          this.#core.events()
          break
        }
        next.fail(error)
      }
      this.#pending.shift()
    }
    if (this.#pending.size > 0) this.#core.wait()
  }

  override end(): void {
    super.end()
    for (const { fail } of this.#pending.drain()) fail(closedWhileWaiting())
  }

  #wait<Form>(take: () => Form | undefined, timeout: number, signal: AbortSignal | undefined): Promise<Form> {
    const waiter = new Waiter<Form>()
    const pending: Pending = {
      serve: () => {
        const message = take()
        if (message !== undefined) waiter.resolve(message)
        return message !== undefined
      },
      fail: (reason) => waiter.reject(reason),
    }
    return this.#queue(pending, waiter, timeout, signal)
  }

  #queue<Result>(
    pending: Pending,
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
      this.#core.wait()
    } catch (error) {
      this.#pending.remove(pending)
      waiter.reject(error)
    }
    return waiter.promise
  }
}
