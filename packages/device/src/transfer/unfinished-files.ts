import { onAbort } from '../../../shared/src/abort-signals.ts'
import { cancelledError } from './wire.ts'

/** How long a cancelled upload may take to remove its temporary files. */
const CLEANUP_MS = 5000
/** How often a cancelled upload is checked for the end of its cleanup. */
const CHECK_INTERVAL_MS = 100

/** Tracks the files that a folder's upload has begun, and delays a cancel until they are finished or removed. */
export class UnfinishedFiles {
  /** The temporary files that may exist on the device. */
  readonly temporary: Set<string> = new Set()
  /** The files that were opened in place, and are not complete. */
  readonly partial: Set<string> = new Set()
  /** The number of files that are being written in place. */
  inPlaceCount = 0
  readonly #controller = new AbortController()
  /** The delayed signal, for the channel. */
  readonly signal: AbortSignal = this.#controller.signal
  readonly #given: AbortSignal
  readonly #unwatch: () => void
  #timer: NodeJS.Timeout | undefined

  constructor(given: AbortSignal) {
    this.#given = given
    this.#unwatch = onAbort(given, () => this.#abortWithin(CLEANUP_MS))
    if (given.aborted) this.#controller.abort()
  }

  #abortWithin(ms: number): void {
    if (this.inPlaceCount === 0 && (this.temporary.size === 0 || ms <= 0)) this.#controller.abort()
    else this.#timer = setTimeout(() => this.#abortWithin(ms - CHECK_INTERVAL_MS), CHECK_INTERVAL_MS)
  }

  throwIfCancelled(): void {
    if (this.#given.aborted) throw cancelledError()
  }

  /** Returns sentences about what is left on the device. */
  describe(): string[] {
    const names = [...this.partial].slice(0, 100).map((each) => JSON.stringify(each))
    if (this.partial.size > names.length) names.push(`and ${this.partial.size - names.length} more`)
    return [
      ...(names.length > 0
        ? [`These files were written in place, and may be partial: ${names.join(', ')}`]
        : []),
      ...(this.temporary.size > 0
        ? ['Temporary files named .czmq-device-*.part may be left on the device']
        : []),
    ]
  }

  release(): void {
    this.#unwatch()
    clearTimeout(this.#timer)
  }
}
