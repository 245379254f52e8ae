import type { Context, NameFilter } from '../../../src/index.ts'
import { type Entry, toEntry } from './model.ts'

/** Rebuilds the list of records from the events of a watch, and records inconsistent events as problems. */
export class Watcher {
  readonly filter: NameFilter
  readonly entries: Map<string, Entry> = new Map()
  readonly problems: string[] = []
  readonly wronglyGone: string[] = []
  readonly #stop = new AbortController()
  readonly #ended: Promise<void>

  /** @param mustStay - Whether a record must not be reported as `gone`. */
  constructor(com: Context, filter: NameFilter, mustStay: (entry: Entry) => boolean) {
    this.filter = filter
    this.#ended = this.#read(com, mustStay).catch((error: unknown) => void this.problems.push(String(error)))
  }

  async #read(com: Context, mustStay: (entry: Entry) => boolean): Promise<void> {
    for await (const { type, record } of com.watch(this.filter, { signal: this.#stop.signal })) {
      const entry = toEntry(record)
      const { service } = entry
      if ((type === 'registered') === this.entries.has(service))
        this.problems.push(`${type} ${service} is out of order`)
      if (type === 'gone' && mustStay(entry)) this.wronglyGone.push(`${service} is reported as gone`)
      if (type === 'gone') this.entries.delete(service)
      else this.entries.set(service, entry)
    }
    if (!this.#stop.signal.aborted) this.problems.push('the watch has ended by itself')
  }

  close(): Promise<void> {
    this.#stop.abort()
    return this.#ended
  }
}
