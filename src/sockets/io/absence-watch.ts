import { clearInterval, setInterval } from '../../common/timers.ts'
import { warnOncePerMessage } from '../../common/warnings.ts'

const CHECK_INTERVAL_MS = 1000
/** Checks are counted, because a thread that was blocked does not know whether the peer was absent meanwhile. */
const CHECKS_BEFORE_WARNING = 10

/** A wait for a peer that has no time limit. */
export interface WatchedWait {
  /** Once it returns false, the watch stops. */
  readonly isWaiting: () => boolean
  /** Called once a second while the wait lasts. */
  readonly isAbsent: () => boolean
  /** Returns the text of the warning: what waits for which peer, and the remedy. */
  readonly describe: () => string
}

/** Warns if the peer of a wait has been absent for 10 s. It does not keep the process alive. */
export class AbsenceWatch {
  readonly #wait: WatchedWait
  #timer: NodeJS.Timeout | undefined
  #absentChecks = 0

  constructor(wait: WatchedWait) {
    this.#wait = wait
  }

  /** Does nothing if the watch is already running. */
  start(): void {
    if (this.#timer) return
    this.#absentChecks = 0
    this.#timer = setInterval(() => this.#check(), CHECK_INTERVAL_MS).unref()
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  #check(): void {
    if (!this.#wait.isWaiting()) {
      this.stop()
      return
    }

    this.#absentChecks = this.#wait.isAbsent() ? this.#absentChecks + 1 : 0
    if (this.#absentChecks < CHECKS_BEFORE_WARNING) return
    warnOncePerMessage('CZMQ_ABSENT_PEER', this.#wait.describe(), { isDeferred: true })
  }
}
