import type { NameRecord } from '@czmq/remote'
import type { HostData } from '../host/service-api.ts'
import type { FindOptions } from './find-options.ts'

const MIN_BACKOFF_MS = 200
const MAX_BACKOFF_MS = 5000

/** A host that a nameserver has reported. */
export class KnownHost {
  record: NameRecord
  /** The number of the host's engines that are in use or starting. */
  enginesInUse = 0
  /** The number of engines that are only finishing their work, because the host is stopping. */
  enginesLeaving = 0
  /**
   * The ids of this program's earlier attachments (connections) to the host. A new attachment reuses one,
   * which makes the host stop any engines left over from the earlier attachment.
   */
  readonly endedIds: string[] = []
  /** The reason why the last attempt to use the host failed. */
  problem: string | null = null
  /** Whether the host's record has been removed from the nameservers. */
  isUnregistered = false
  #backoffMs = MIN_BACKOFF_MS
  #timer: NodeJS.Timeout | null = null

  constructor(record: NameRecord) {
    this.record = record
  }

  get service(): string {
    return this.record.service
  }

  /** Returns the number of additional engines that the host can provide now. */
  countAvailable(options: FindOptions): number {
    if (this.#timer !== null || this.enginesLeaving > 0 || this.describeMismatch(options) !== null) return 0
    // Attach to a session only once, because a second attachment would get the same engines
    if (options.session !== undefined && this.enginesInUse > 0) return 0
    return (this.#data?.count ?? 0) - this.enginesInUse
  }

  /** Returns the reason why the host does not match the options, or null if it matches. */
  describeMismatch({ language = 'node', tags = [] }: FindOptions): string | null {
    if (this.#data === null) return 'its nameserver record does not describe any engines'
    if (this.#data.languages[language] === undefined) return `it has no engines for ${language}`
    const missing = tags.filter((tag) => !this.record.metadata.includes(tag))
    return missing.length > 0 ? `it does not have the tag ${missing.join(', ')}` : null
  }

  /** The host's advertised data; null if the record does not describe a valid host. */
  get #data(): HostData | null {
    const data = this.record.data as Partial<HostData> | undefined
    const isHost = typeof data?.languages === 'object' && data.languages !== null && Number(data.count) > 0
    return isHost ? (data as HostData) : null
  }

  /** Suspends use of the host, with exponential backoff, and then calls the callback. */
  backOff(callback: () => void): void {
    if (this.#timer !== null) return
    if (this.problem === null) this.#backoffMs = MIN_BACKOFF_MS
    this.#timer = setTimeout(() => {
      this.#timer = null
      callback()
    }, this.#backoffMs)
    this.#backoffMs = Math.min(2 * this.#backoffMs, MAX_BACKOFF_MS)
  }

  cancelBackoff(): void {
    clearTimeout(this.#timer ?? undefined)
  }
}
