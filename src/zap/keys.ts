import { directoryState, readCertificates } from '../certificates/directory.ts'
import type { Metadata } from '../certificates/metadata.ts'
import type { Warn } from './link.ts'
import { isTransient, TemporaryFailure } from './temporary-failure.ts'

/** Which clients may come in with CURVE. */
export interface Keys {
  /**
   * What is known about a key, 40 characters of Z85; null when it may not come in.
   *
   * @param moment - Requests of the same moment had all come before the first of them was looked at.
   * @throws TemporaryFailure
   */
  lookup(publicKey: string, moment: number): Metadata | null
}

const NOTHING: Metadata = new Map()

/** Every client that knows the server's key. */
export const ANY_KEY: Keys = { lookup: () => NOTHING }

/** Keys in memory. */
export class KeyMap implements Keys {
  readonly #keys: ReadonlyMap<string, Metadata>

  constructor(keys: ReadonlyMap<string, Metadata>) {
    this.#keys = keys
  }

  lookup(publicKey: string): Metadata | null {
    return this.#keys.get(publicKey) ?? null
  }
}

/**
 * The certificates in a directory and the directories in it, read again when a file has come, gone or changed; so whoever
 * is removed does not come in any more. Bad files are skipped, with a warning that names them; while there is no directory, nobody comes in.
 */
export class KeyDirectory implements Keys {
  readonly #path: string
  #state: string | null = null
  #keys: ReadonlyMap<string, Metadata> = new Map()
  #moment = Number.NaN
  readonly #warn: Warn
  #told: ReadonlySet<string> = new Set()

  constructor(path: string, warn: Warn) {
    this.#path = path
    this.#warn = warn
    try {
      this.#refresh()
    } catch {
      // The first lookup tries again
    }
  }

  lookup(publicKey: string, moment: number): Metadata | null {
    if (moment !== this.#moment) this.#refresh()
    this.#moment = moment
    return this.#keys.get(publicKey) ?? null
  }

  /**
   * The state is taken before reading: what is written meanwhile is read next time. So is what could not be read, and what
   * was not there.
   */
  #refresh(): void {
    const passing: Error[] = []
    const problems = new Set<string>()
    const report = (_path: string, error: Error) => {
      if (isTransient(error)) passing.push(error)
      else problems.add(error.message)
    }
    const state = directoryState(this.#path, report)
    if (state !== this.#state) {
      this.#keys = readCertificates(this.#path, report)
      this.#tell(problems)
    }
    this.#state = state === '' || passing.length > 0 ? null : state
    if (passing.length > 0) throw new TemporaryFailure()
  }

  /** Each is reported once, until it is fixed. */
  #tell(problems: ReadonlySet<string>): void {
    for (const each of problems)
      if (!this.#told.has(each)) this.#warn(`A client's certificate was skipped: ${each}`)
    this.#told = problems
  }
}
