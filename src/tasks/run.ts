import { onAbort } from '../../packages/shared/src/abort-signals.ts'
import { clearTimeout } from '../common/timers.ts'
import { checkWaitOptions, type WaitOptions } from '../sockets/io/waiting.ts'
import type { Hub } from './hub.ts'
import { createTimeoutError, type Task, type TaskOwner } from './task.ts'

/** One call of `run`. */
export class Run<Result> implements TaskOwner {
  readonly #result = Promise.withResolvers<Result>()
  #timer: NodeJS.Timeout | undefined
  #removeAbortListener: (() => void) | undefined

  /** Submits the item. */
  constructor(hub: Hub, item: unknown, options: WaitOptions | undefined) {
    const timeout = checkWaitOptions(options, -1)
    const signal = options?.signal
    hub.checkOpen()

    const task = hub.submit(item, this)
    if (!task.isOpen) throw task.outcome
    if (timeout >= 0)
      this.#timer = hub.startTimer(timeout, () => hub.cancel(task, createTimeoutError(task, timeout)))
    if (signal) this.#removeAbortListener = onAbort(signal, () => hub.cancel(task, signal.reason))
  }

  get promise(): Promise<Result> {
    return this.#result.promise
  }

  get hasTimeout(): boolean {
    return this.#timer !== undefined
  }

  holds(): boolean {
    return false
  }

  onSettled({ status, outcome }: Task): void {
    if (this.#timer) clearTimeout(this.#timer)
    this.#removeAbortListener?.()
    if (status === 'fulfilled') this.#result.resolve(outcome as Result)
    else this.#result.reject(outcome)
  }
}
