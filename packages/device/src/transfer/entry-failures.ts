import { TransferFailed } from '../target/errors.ts'

/** The maximum number of entries in a folder, and of failures in its transfer. */
export const MAX_ENTRIES = 250_000
export const CONTINUE_ADVICE = "To copy the other entries, set onError to 'continue'"

/** An entry of a folder that could not be copied or verified. */
export interface FailedEntry {
  /** The path relative to the copied folder. A folder stands for all of its contents. */
  readonly path: string
  /** The reason. */
  readonly message: string
}

const fatalErrors = new WeakSet<object>()

/** Marks an error as one that ends the whole transfer, whatever `onError` is. Returns the error. */
export function markFatal<T>(error: T): T {
  if (error instanceof Error) fatalErrors.add(error)
  return error
}

/** Returns whether an error concerns only one entry, so that the transfer could continue. */
export function isEntryError(error: unknown): error is TransferFailed {
  return error instanceof TransferFailed && !fatalErrors.has(error)
}

/** Applies the option `onError` to the entries of a folder. */
export class EntryFailures {
  readonly list: FailedEntry[] = []
  readonly continues: boolean
  readonly #paths = new Set<string>()

  constructor(onError?: 'stop' | 'continue') {
    this.continues = onError === 'continue'
  }

  /** Records an entry's error, or throws it if the transfer must end. */
  handle(path: string, error: unknown): void {
    if (!isEntryError(error) || path === '' || this.list.length >= MAX_ENTRIES) throw markFatal(error)
    if (!this.continues)
      throw markFatal(Object.assign(error, { message: `${error.message}. ${CONTINUE_ADVICE}` }))
    this.add({ path, message: error.message })
  }

  add(entry: FailedEntry): void {
    this.list.push(entry)
    this.#paths.add(entry.path)
  }

  /** Returns whether an entry, or a folder above it, has failed. */
  covers(path: string): boolean {
    if (this.#paths.size === 0) return false
    for (let end = path.length; end > 0; end = path.lastIndexOf('/', end - 1))
      if (this.#paths.has(path.slice(0, end))) return true
    return false
  }

  /** Runs `work` unless the entry has already failed, and handles its error. */
  async attempt(path: string, work: () => Promise<unknown>): Promise<void> {
    if (!this.covers(path)) await work().catch((error: unknown) => this.handle(path, error))
  }
}
