import { parseStartTime } from '../../services/boot-id.ts'
import { formatSpan } from './format.ts'

/** How long a restart is mentioned. Restarts that follow each other within this time are counted together. */
const NOTE_MS = 3_600_000

/** Tracks when an instance has started, and whether it has replaced an earlier one with its name. */
export class Restarts {
  /** On the scale of `Date.now()`; null if it is not known. */
  #startedAt: number | null
  #latest: { seenAt: number; count: number; mayHaveCrashed: boolean } | null = null

  constructor(boot: string) {
    this.#startedAt = readStartTime(boot)
  }

  /**
   * Records that a new process has the instance's name.
   *
   * @param how.wasClean - Whether the gateway has seen the earlier process unregister.
   */
  add(boot: string, { wasClean }: { wasClean: boolean }): void {
    const { count = 0, mayHaveCrashed = false } = this.#current ?? {}
    const seenAt = Date.now()
    this.#startedAt = readStartTime(boot)
    this.#latest = { seenAt, count: count + 1, mayHaveCrashed: mayHaveCrashed || !wasClean }
  }

  get #current(): { count: number; mayHaveCrashed: boolean } | null {
    return this.#latest && Date.now() - this.#latest.seenAt < NOTE_MS ? this.#latest : null
  }

  /** In seconds; null if it is not known. */
  get uptime(): number | null {
    return this.#startedAt === null ? null : Math.max(0, (Date.now() - this.#startedAt) / 1000)
  }

  /** Returns a sentence about recent restarts, or an empty string. */
  describe({ hasStopped }: { hasStopped: boolean }): string {
    if (!this.#current) return ''
    const { count, mayHaveCrashed } = this.#current
    // A restart is not why the instance has stopped now. Only earlier crashes are still of interest
    if (hasStopped)
      return mayHaveCrashed
        ? `Before this, it may have crashed ${count > 1 ? `up to ${count} times` : 'once'}`
        : ''

    const times = count > 1 ? ` ${count} times` : ''
    const age = this.uptime === null ? '' : `${count > 1 ? ', last' : ''} ${formatSpan(this.uptime)} ago`
    return `It restarted${times}${age}, ${mayHaveCrashed ? 'and may have crashed' : 'after a clean stop'}`
  }
}

/** The time is from the service's clock, which may be ahead of the gateway's. */
function readStartTime(boot: string): number | null {
  const time = parseStartTime(boot)
  return time === null ? null : Math.min(time, Date.now())
}
