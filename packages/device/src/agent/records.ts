import type { Context, NameFilter, NameRecord } from '@czmq/remote'

/** A live copy of nameserver records. The copy stays unchanged while the nameserver is unreachable. */
export class RecordMirror implements Iterable<NameRecord> {
  readonly #records = new Map<string, NameRecord>()
  readonly #onChange: (record: NameRecord, isPresent: boolean) => void

  /** Creates an empty mirror. `changed` is called for each record that is added, changed or removed. */
  constructor(changed: (record: NameRecord, isPresent: boolean) => void) {
    this.#onChange = changed
  }

  get(service: string): NameRecord | undefined {
    return this.#records.get(service)
  }

  /** Keeps the copy up to date. Resolves when the context is closed. */
  async follow(context: Context, filter: NameFilter): Promise<void> {
    for await (const { type, record } of context.watch(filter)) {
      if (type === 'gone') this.#records.delete(record.service)
      else this.#records.set(record.service, record)
      this.#onChange(record, type !== 'gone')
    }
  }

  [Symbol.iterator](): Iterator<NameRecord> {
    return this.#records.values()
  }
}
