/** Stops a timer. */
export type StopTimer = () => void

/** The time, as the scheduler sees it. Tests simulate it. */
export interface Clock {
  /** Returns a monotonic time in milliseconds. */
  now(): number
  /** Starts a timer. After its callback, the owner of the scheduler calls `dispatch`. */
  startTimer(milliseconds: number, callback: () => void): StopTimer
}
