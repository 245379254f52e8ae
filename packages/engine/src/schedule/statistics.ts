/** An engine's counters since it started. */
export class Statistics {
  /** The number of tasks and map items that succeeded. */
  done = 0
  /** The number of tasks and map items that failed. */
  failed = 0
  /** The number of times the engine's process has exited unexpectedly. */
  died = 0
  /** The time spent running tasks, in milliseconds. */
  busyTime = 0
  /** The last reported memory use of the engine's process, in bytes. */
  memory = 0

  count(done: number, failed: number, time: number): void {
    this.done += done
    this.failed += failed
    this.busyTime += time
  }
}
