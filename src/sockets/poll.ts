import { invalidType, invalidValue } from '../common/errors.ts'
import { setImmediate } from '../common/timers.ts'
import { internals } from './base/socket.ts'
import type { ReceiveLoop } from './io/outcome.ts'
import { Queue } from './io/queue.ts'
import { type Readiness, readinessOf } from './io/readiness.ts'
import { checkWaitOptions, type TimedOperation, Waiter, type WaitOptions } from './io/waiting.ts'
import { checkReadable, type ReadableSocket } from './mixins/checks.ts'

/** An event of {@link poll}. */
export interface PollEvent<S extends ReadableSocket> {
  /** The socket that has a message, unless another call has received it in the meantime. */
  socket: S
}

interface Member<S> {
  readonly socket: S
  readonly loop: ReceiveLoop
  readonly readiness: Readiness
  readonly wake: () => void
}

/**
 * Yields the sockets that have a message, in turn, until all of them are closed. It does not receive
 * messages: a socket is yielded again until you receive its message.
 *
 * @param options - `signal` aborts the iteration; `timeout` is the longest time without a message.
 * @throws TypeError `ERR_INVALID_ARG_TYPE` for a value that is not a socket that can receive,
 *   `ERR_INVALID_ARG_VALUE` for one that appears twice.
 * @throws {@link CzmqError} (the iteration) `EAGAIN` on timeout; or the signal's reason, or the error for an
 *   invalid option; `ECONNRESET` or `ECONNABORTED` as a loop over one of the sockets would.
 * @example
 * ```ts
 * for await (const { socket } of poll([orders, commands])) {
 *   const message = socket.tryReceive()
 * }
 * ```
 */
export function poll<S extends ReadableSocket>(
  sockets: Iterable<S>,
  options?: WaitOptions,
): AsyncIterableIterator<PollEvent<S>, undefined> {
  return new Poll(checkSockets(sockets), options)
}

/**
 * Waits until at least one of the sockets has a message.
 *
 * @returns The sockets that have a message, in the given order; an empty array if all are closed. A loop
 *   should end then, or it keeps a CPU core busy.
 * @throws TypeError, RangeError (rejects) As {@link poll}.
 * @throws {@link CzmqError} (rejects with) `EAGAIN` on timeout; or the signal's reason.
 */
export async function pollOnce<S extends ReadableSocket>(
  sockets: Iterable<S>,
  options?: WaitOptions,
): Promise<S[]> {
  const checked = checkSockets(sockets)
  const iteration = new Poll(checked, options)
  try {
    for (;;) {
      const { done } = await iteration.next()
      // Otherwise, a loop over closed sockets would block the event loop
      if (done) await new Promise((resolve) => setImmediate(resolve))
      const ready = checked.filter((each) => readinessOf(internals(each)).hasMessage)
      if (done || ready.length > 0) return ready
    }
  } finally {
    await iteration.return()
  }
}

/** Checks the sockets to poll, and returns them as an array. */
function checkSockets<S extends ReadableSocket>(sockets: Iterable<S>): S[] {
  if (typeof sockets !== 'object' || sockets === null || !(Symbol.iterator in sockets))
    throw invalidType('sockets', 'an iterable of sockets', sockets)
  const list = new Set<S>()
  // Check while iterating, because the iterable may be infinite
  for (const each of sockets) {
    checkReadable(`sockets[${list.size}]`, each)
    if (list.has(each)) throw invalidValue(`sockets[${list.size}]`, 'appears twice')
    list.add(each)
  }
  return [...list]
}

type Result<S extends ReadableSocket> = IteratorResult<PollEvent<S>, undefined>

class Poll<S extends ReadableSocket> implements AsyncIterableIterator<PollEvent<S>, undefined> {
  readonly #options: WaitOptions | undefined
  readonly #waiters = new Queue<Waiter<Result<S>>>()
  /** The sockets to check next, in order. */
  readonly #candidates = new Queue<Member<S>>()
  /** The sockets that are being watched. Each becomes a candidate again when it is readable or closed. */
  readonly #watching = new Set<Member<S>>()
  #isUnwatchScheduled = false
  readonly #operation: TimedOperation = {
    description: 'poll',
    retry: () => {
      for (const { readiness } of [...this.#watching]) readiness.retry()
      this.#candidates.peek()?.readiness.retry()
      this.#serve()
    },
  }

  constructor(sockets: S[], options: WaitOptions | undefined) {
    this.#options = options
    for (const socket of sockets) this.#candidates.push(this.#createMember(socket))
  }

  #createMember(socket: S): Member<S> {
    const member: Member<S> = {
      socket,
      loop: internals(socket).receiver.beginLoop(),
      readiness: readinessOf(internals(socket)),
      wake: () => {
        this.#watching.delete(member)
        this.#candidates.push(member)
        this.#serve()
      },
    }
    return member
  }

  async next(): Promise<Result<S>> {
    const timeout = checkWaitOptions(this.#options, -1)
    const waiter = new Waiter<Result<S>>()
    this.#waiters.push(waiter)
    this.#serve()
    if (this.#waiters.size > 0) {
      const remove = (): void => {
        this.#waiters.remove(waiter)
        if (this.#waiters.size === 0)
          for (const { socket } of this.#watching) internals(socket).receiver.onGiveUp()
        this.#scheduleUnwatch()
      }
      waiter.armTimeoutAndSignal(timeout, this.#options?.signal, remove, this.#operation)
    }
    return waiter.promise
  }

  async return(): Promise<IteratorReturnResult<undefined>> {
    this.#unwatchAll()
    this.#candidates.drain()
    this.#serve()
    return { value: undefined, done: true }
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  #serve(): void {
    while (this.#waiters.size > 0) {
      try {
        const result = this.#nextResult()
        if (!result) return
        this.#waiters.shift()?.resolve(result)
      } catch (error) {
        this.#waiters.shift()?.reject(error)
      }
    }
    this.#scheduleUnwatch()
  }

  /** Returns null if the caller has to wait. */
  #nextResult(): Result<S> | null {
    const member = this.#nextReady()
    if (member) return { value: { socket: member.socket }, done: false }
    const hasOpenSocket = this.#watching.size + this.#candidates.size > 0
    return hasOpenSocket ? null : { value: undefined, done: true }
  }

  /**
   * Returns the first candidate that is readable. Candidates that are not readable are watched. A closed one is
   * dropped, and throws if it lacks messages.
   */
  #nextReady(): Member<S> | undefined {
    for (let member = this.#candidates.peek(); member; member = this.#candidates.peek()) {
      // If the next socket has used up its budget, wait for it instead of skipping it, to keep the order fair
      if (member.readiness.isThrottled) {
        void member.readiness.waitForBudget().then(() => this.#serve())
        break
      }

      this.#candidates.shift()
      if (member.readiness.readable) {
        member.readiness.takeBudget()
        this.#candidates.push(member)
        return member
      }
      if (member.readiness.closed) member.loop.finish()
      else this.#watch(member)
    }
    return undefined
  }

  #watch(member: Member<S>): void {
    this.#watching.add(member)
    member.readiness.watch(member.wake)
  }

  /**
   * Stops watching in the next event loop iteration if no call waits by then, so that the process can exit.
   * Stopping at once would slow down a loop that calls `next` again.
   */
  #scheduleUnwatch(): void {
    if (this.#isUnwatchScheduled || this.#watching.size === 0) return
    this.#isUnwatchScheduled = true
    setImmediate(() => {
      this.#isUnwatchScheduled = false
      if (this.#waiters.size === 0) this.#unwatchAll()
    })
  }

  #unwatchAll(): void {
    const members = [...this.#watching]
    this.#watching.clear()
    for (const each of members) {
      each.readiness.unwatch(each.wake)
      this.#candidates.push(each)
    }
  }
}
