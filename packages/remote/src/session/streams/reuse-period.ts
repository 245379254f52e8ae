import { runDetached } from '../../common/async-scope.ts'

const MAX_WAITING_STREAMS = 500

/** Delays closing the unread stream arguments of failed calls, so that the program can still use them. */
class ReusePeriod {
  durationMs = 1500
  /** The streams that are scheduled to be closed, oldest first. */
  readonly #waiting = new Map<object, { timer: NodeJS.Timeout; close: () => void }>()

  /**
   * Calls `close` after the period, or earlier if too many streams are waiting or the process is about to
   * exit.
   */
  begin(stream: object, close: () => void): void {
    this.cancel(stream)
    if (this.#waiting.size === 0) process.on('beforeExit', this.#expireAll)
    const timer = runDetached(() => setTimeout(() => this.#expire(stream), this.durationMs).unref())
    const [oldest = stream] = this.#waiting.set(stream, { timer, close }).keys()
    if (this.#waiting.size > MAX_WAITING_STREAMS) this.#expire(oldest)
  }

  /** Cancels the scheduled closing of a stream, for example because another call now uses the stream. */
  cancel(stream: object): void {
    clearTimeout(this.#waiting.get(stream)?.timer)
    if (this.#waiting.delete(stream) && this.#waiting.size === 0) process.off('beforeExit', this.#expireAll)
  }

  #expire(stream: object): void {
    const entry = this.#waiting.get(stream)
    this.cancel(stream)
    entry?.close()
  }

  readonly #expireAll = (): void => {
    for (const each of this.#waiting.keys()) this.#expire(each)
  }
}

/** The reuse period that all calls share. */
export const reusePeriod: ReusePeriod = new ReusePeriod()
