import { messageOf } from '../probe.ts'
import { type OfferedTable, parseTables, truncate } from './offered-tables.ts'

/** The minimum interval at which an instance's tables are polled. */
const MIN_INTERVAL_MS = 2000
/** The polling interval is this times the number of rows, so large tables are polled less often. */
const INTERVAL_PER_ROW_MS = 1

/** Reads the tables of one instance, and knows whether they are current. */
export class TablePoller {
  /** The latest tables. After their rows have become stale, their titles still name the page's tabs. */
  tables: readonly OfferedTable[] = []
  /** Whether {@link tables} is the reply to the last request, and polling has not been interrupted since. */
  isCurrent = false
  /** Why the last request has failed, if it has. */
  problem: string | null = null
  #dueAt = 0
  /** Incremented at each interruption. A reply is ignored if this has changed since its request was sent. */
  #epoch = 0

  /** Marks the rows as stale, and asks for them at the next poll. */
  interrupt(): void {
    this.#epoch++
    this.#dueAt = 0
    this.isCurrent = false
    this.problem = null
  }

  clear(): void {
    this.interrupt()
    this.tables = []
  }

  /** Calls `read` if the tables are due. Never rejects. */
  async poll(read: () => Promise<unknown>): Promise<void> {
    const begin = performance.now()
    if (begin < this.#dueAt) return

    const epoch = this.#epoch
    this.#dueAt = Number.POSITIVE_INFINITY
    const reply = await read()
      .then(parseTables)
      .catch((error: unknown) => truncate(messageOf(error)))
    if (epoch !== this.#epoch) return

    this.isCurrent = typeof reply !== 'string'
    this.problem = typeof reply === 'string' ? reply : null
    if (typeof reply !== 'string') this.tables = reply
    const rows = this.tables.reduce((sum, each) => sum + each.rows.length, 0)
    this.#dueAt = begin + Math.max(MIN_INTERVAL_MS, rows * INTERVAL_PER_ROW_MS)
  }
}
