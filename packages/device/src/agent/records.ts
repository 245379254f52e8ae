import type { Context, NameFilter, NameRecord } from '@czmq/remote'

/** A live copy of nameserver records. The copy stays unchanged while the nameserver is unreachable. */
export class Records implements Iterable<NameRecord> {
  readonly #known = new Map<string, NameRecord>()
  readonly #changed: (record: NameRecord, isThere: boolean) => void

  /** @param changed called for each record that is added, changed or removed */
  constructor(changed: (record: NameRecord, isThere: boolean) => void) {
    this.#changed = changed
  }

  get(service: string): NameRecord | undefined {
    return this.#known.get(service)
  }

  /** Keeps the copy up to date. Resolves when the context is closed. */
  async follow(context: Context, filter: NameFilter): Promise<void> {
    for await (const { type, record } of context.watch(filter)) {
      if (type === 'gone') this.#known.delete(record.service)
      else this.#known.set(record.service, record)
      this.#changed(record, type !== 'gone')
    }
  }

  [Symbol.iterator](): Iterator<NameRecord> {
    return this.#known.values()
  }
}
