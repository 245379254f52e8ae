// The processes of one engine. One takes its tasks. A process that reaches `maxTasks` or `maxMemory` while it has open streams is
// retired: a successor takes the tasks, and the retired process ends with its last stream. Making new tasks wait instead would
// block a program that reads two streams in step.

import { MOST_RETIRED } from '../host/options.ts'
import type { DeathBody } from '../message/message.ts'
import type { Home } from './job.ts'

export class Processes {
  /** The process that takes tasks. */
  current: Home
  readonly #retired = new Map<number, Home>()

  /** @param number by which the link knows the first process */
  constructor(number: number) {
    this.current = { number, streams: 0, death: null }
  }

  /** The link's numbers of the retired processes. */
  get retired(): number[] {
    return [...this.#retired.keys()]
  }

  get numbers(): number[] {
    return [this.current.number, ...this.#retired.keys()]
  }

  get canRetire(): boolean {
    return this.#retired.size < MOST_RETIRED
  }

  /** @param successor the link's number of the process that takes over */
  retire(successor: number): void {
    this.#retired.set(this.current.number, this.current)
    this.current = { number: successor, streams: 0, death: null }
  }

  /** A process has ended. Unless that is final, its host starts another one under the same number. */
  died(number: number, death: DeathBody): void {
    const home = this.#retired.get(number) ?? this.current
    home.death ??= death
    if (home === this.current) this.current = { number, streams: 0, death: null }
    else if (death.final) this.#retired.delete(number)
  }
}
