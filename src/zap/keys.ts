import { directoryState, readCertificates } from '../certificates/directory.ts'
import type { Metadata } from '../certificates/metadata.ts'
import type { Warn } from './link.ts'
import { isTransient, TemporaryFailure } from './temporary-failure.ts'

/** The allowed CURVE clients. */
export interface AllowedKeys {
  /**
   * Returns the metadata of a key (40 characters of Z85); null if the key is not allowed.
   *
   * @param batchId - Identifies a batch of requests, all of which arrived before the first was examined.
   * @throws TemporaryFailure
   */
  lookup(publicKey: string, batchId: number): Metadata | null
}

const NO_METADATA: Metadata = new Map()

/** Allows every client that knows the server's key. */
export const ANY_KEY: AllowedKeys = { lookup: () => NO_METADATA }

/** Keys in memory. */
export class KeyMap implements AllowedKeys {
  readonly #keys: ReadonlyMap<string, Metadata>

  constructor(keys: ReadonlyMap<string, Metadata>) {
    this.#keys = keys
  }

  lookup(publicKey: string): Metadata | null {
    return this.#keys.get(publicKey) ?? null
  }
}

/**
 * The certificates in a directory and its subdirectories. They are read again when a file is added, removed
 * or changed, so a client whose certificate is removed can no longer connect. Invalid files are skipped, with
 * a warning that names them. While the directory is missing, no client is accepted.
 */
export class KeyDirectory implements AllowedKeys {
  readonly #path: string
  #fingerprint: string | null = null
  #keys: ReadonlyMap<string, Metadata> = new Map()
  #lastBatchId = Number.NaN
  readonly #warn: Warn
  #reportedProblems: ReadonlySet<string> = new Set()

  constructor(path: string, warn: Warn) {
    this.#path = path
    this.#warn = warn
    try {
      this.#refresh()
    } catch {
      // The first lookup tries again
    }
  }

  lookup(publicKey: string, batchId: number): Metadata | null {
    if (batchId !== this.#lastBatchId) this.#refresh()
    this.#lastBatchId = batchId
    return this.#keys.get(publicKey) ?? null
  }

  /**
   * Reads the certificates if the directory has changed. Its state is recorded first, so that changes during
   * reading are noticed next time. A missing directory or a temporary failure also causes another read.
   */
  #refresh(): void {
    const passing: Error[] = []
    const problems = new Set<string>()
    const report = (_path: string, error: Error) => {
      if (isTransient(error)) passing.push(error)
      else problems.add(error.message)
    }
    const state = directoryState(this.#path, report)
    if (state !== this.#fingerprint) {
      this.#keys = readCertificates(this.#path, report)
      this.#warnOfNewProblems(problems)
    }
    this.#fingerprint = state === '' || passing.length > 0 ? null : state
    if (passing.length > 0) throw new TemporaryFailure()
  }

  /** Warns of each problem once, and again only if it returns after being fixed. */
  #warnOfNewProblems(problems: ReadonlySet<string>): void {
    for (const each of problems)
      if (!this.#reportedProblems.has(each)) this.#warn(`A client's certificate was skipped: ${each}`)
    this.#reportedProblems = problems
  }
}
