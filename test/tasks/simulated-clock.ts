import type { Clock, StopTimer } from '../../src/tasks/clock.ts'

/** A clock whose time passes only when a test advances it. */
export class SimulatedClock implements Clock {
  readonly timers = new Set<{ readonly time: number; readonly callback: () => void }>()
  #time = 0

  now(): number {
    return this.#time
  }

  startTimer(milliseconds: number, callback: () => void): StopTimer {
    const timer = { time: this.#time + milliseconds, callback }
    this.timers.add(timer)
    return () => this.timers.delete(timer)
  }

  advance(milliseconds: number): void {
    this.#time += milliseconds
    for (const timer of [...this.timers])
      if (timer.time <= this.#time && this.timers.delete(timer)) timer.callback()
  }
}
