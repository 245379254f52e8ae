import type { NameChange, NameRecord } from '../services/nameserver-api.ts'
import { NameIndex } from './name-index.ts'
import type { Store } from './stores/memory.ts'

/** Finds a store's records by their interfaces and tags. */
export class RecordIndex {
  readonly #store: Store
  /** The last record of each service that the store has reported. */
  readonly #lastRecords = new Map<string, NameRecord>()
  readonly #byInterface = new NameIndex()
  readonly #byTag = new NameIndex()

  constructor(store: Store) {
    this.#store = store
  }

  /** Applies a change of the store, and returns the record that it has replaced. */
  update({ type, record }: NameChange): NameRecord | undefined {
    const { service, interfaces, metadata } = record
    const previous = this.#lastRecords.get(service)
    if (type === 'gone') this.#lastRecords.delete(service)
    else this.#lastRecords.set(service, record)
    this.#byInterface.set(service, type === 'gone' ? [] : interfaces)
    this.#byTag.set(service, type === 'gone' ? [] : metadata)
    return previous
  }

  /** Returns the records of the services that provide an interface. */
  findByInterface(name: string): NameRecord[] {
    return this.#recordsOf(this.#byInterface.find(name))
  }

  /** Returns the records of the services that have any of these tags. */
  findByTags(tags: readonly string[]): NameRecord[] {
    return this.#recordsOf(tags.flatMap((each) => [...this.#byTag.find(each)]))
  }

  #recordsOf(services: Iterable<string>): NameRecord[] {
    return [...new Set(services)].flatMap((each) => this.#store.get(each) ?? [])
  }

  /** Returns the records of the services that provide the interface `name`, or are called `name`. */
  findByName(name: string): NameRecord[] {
    return this.#recordsOf([...this.#byInterface.find(name), name])
  }

  /** Yields the names of all interfaces and services. */
  *names(): Iterable<string> {
    yield* this.#byInterface.words()
    for (const { service } of this.#store.list()) yield service
  }
}
