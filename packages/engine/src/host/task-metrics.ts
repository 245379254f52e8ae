// Counts a host's tasks by function name.

import type { WorkMetrics } from '@czmq/remote'
import { type ErrorBody, type IncomingMessage, KIND } from '../message/message.ts'

/** Task counters. Each item of a batch counts as one task. */
export interface TaskCounts {
  /** The number of tasks that succeeded. */
  done: number
  /** The number of tasks that threw or timed out, or whose engine died. */
  failed: number
}

export class TaskMetrics implements TaskCounts {
  done = 0
  failed = 0
  readonly #getCounters: (name: string) => WorkMetrics | null

  /**
   * Creates the counters for a host's tasks.
   *
   * @param getCounters returns the daemon's counters for a name, if there is a daemon
   */
  constructor(getCounters: (name: string) => WorkMetrics | null = () => null) {
    this.#getCounters = getCounters
  }

  addRunning(name: string, change: number): void {
    this.#getCounters(name)?.addInFlight(change)
  }

  /** Counts a VALUE, VALUES or ERROR reply, both in the totals and in `counts`. */
  countReply(name: string, { kind, time, frames: [body] }: IncomingMessage, counts: TaskCounts): void {
    if (kind === KIND.ERROR) {
      this.countFailure(name, time, JSON.parse(String(body)), counts)
      return
    }
    const [values, errors] =
      kind === KIND.VALUES
        ? (JSON.parse(String(body)) as [unknown[], Record<string, ErrorBody>])
        : [[null], {}]
    const failures = Object.values(errors)
    const each = time / values.length
    const done = values.length - failures.length
    this.done += done
    counts.done += done
    if (done > 0) this.#getCounters(name)?.succeeded(each / 1000, done)
    for (const error of failures) this.countFailure(name, each, error, counts)
  }

  /**
   * Counts a failed task.
   *
   * @param time the task's run time in milliseconds
   */
  countFailure(
    name: string,
    time: number,
    { type, code, cause }: Omit<ErrorBody, 'message'>,
    counts: TaskCounts,
  ): void {
    this.failed++
    counts.failed++
    this.#getCounters(name)?.failed(time / 1000, { name: type, code: code ?? cause?.code })
  }
}
