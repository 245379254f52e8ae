// What the upload and the download of a folder share: their settings, and the copying of many files at once.

import { createHash } from 'node:crypto'
import { type EntryFailures, isEntryError } from './entry-failures.ts'
import { type FolderEntry, forEachConcurrently } from './folder-entries.ts'
import { suggestsFullDisk } from './sftp-status.ts'
import type { ProgressCallback } from './types.ts'
import type { UnfinishedFiles } from './unfinished-files.ts'

/** One copied file in a folder transfer. */
export interface CopiedFile {
  /** The file's path, relative to the copied folder. */
  readonly path: string
  readonly bytes: number
  /** The SHA-256 checksum of the copied bytes. */
  readonly sum: string
  /** Whether the file has fewer bytes than in the folder's listing. */
  readonly hasShrunk: boolean
}

export interface CopiedFolder {
  /**
   * The folder's absolute path on the device. Falls back to the requested path if that cannot be
   * resolved.
   */
  readonly root: string
  readonly files: readonly CopiedFile[]
  /** The entries that a download has found. Empty if the remote path is not a folder. */
  readonly entries?: readonly FolderEntry[]
  /** The paths that an upload has left out. */
  readonly skipped?: readonly string[]
}

export interface FolderJob {
  readonly remote: string
  readonly report: ProgressCallback
  readonly failures: EntryFailures
  readonly unfinished: UnfinishedFiles
  /** The caller's option. */
  readonly inPlace: boolean | undefined
  /** Whether the checksums of the copied files will be compared. */
  readonly hasChecksum: boolean
}

/** Returns an entry's path on the device. `path` is relative to the copied folder, `root`. */
export function resolveEntry(root: string, path: string): string {
  return path === '' ? root : `${root.replace(/\/$/, '')}/${path}`
}

export interface FileCopy {
  readonly index: number
  /** Whether the disk seemed full at the first attempt. No other file is copied during the second. */
  readonly isRetry: boolean
  /** Forgets the bytes that were added. */
  restart(): void
  /** Updates the file's checksum with `bytes`, and returns `bytes`. */
  addBytes(bytes: Uint8Array): Uint8Array
  readonly progress: ProgressCallback
}

/** A 'postponed' file has not been read, and remains for the next call of `copyRemaining`. */
type CopyResult = 'copied' | 'postponed'

/** Copies one file. */
type Copy = (entry: FolderEntry, file: FileCopy) => Promise<CopyResult>

/** Copies the files of a folder, and reports the progress of all of them together. */
export class FileCopies {
  readonly #entries: readonly FolderEntry[]
  readonly #job: FolderJob
  readonly #copied = new Map<string, CopiedFile>()
  /** The bytes that were reported for each file, by its index. */
  readonly #reported = new Map<number, number>()
  readonly #totalBytes: number
  #doneBytes = 0

  constructor(entries: readonly FolderEntry[], job: FolderJob) {
    this.#entries = entries
    this.#job = job
    this.#totalBytes = totalSize(entries)
  }

  /** The files that were copied, sorted by their paths. */
  get copied(): CopiedFile[] {
    return [...this.#copied.values()].sort((one, other) => (one.path < other.path ? -1 : 1))
  }

  /** Whether every file has been copied, or has failed. */
  get isDone(): boolean {
    return !this.#entries.some((entry) => this.#isRemaining(entry))
  }

  #isRemaining({ kind, path }: FolderEntry): boolean {
    return kind === 'file' && !this.#copied.has(path) && !this.#job.failures.covers(path)
  }

  /** Calls `copy` for each file that has neither been copied nor failed. */
  async copyRemaining(copy: Copy): Promise<void> {
    const { failures } = this.#job
    const retries = new Map<number, FolderEntry>()
    await forEachConcurrently(this.#entries, async (entry, index, checkOthers) => {
      if (!this.#isRemaining(entry)) return
      await this.#copyOne(copy, entry, { index, isRetry: false, checkOthers }).catch((error: unknown) => {
        if (this.#mayFitAlone(error)) retries.set(index, entry)
        else failures.handle(entry.path, error)
      })
    })

    for (const [index, entry] of retries)
      await failures.attempt(entry.path, () => this.#copyOne(copy, entry, { index, isRetry: true }))
  }

  /** The temporary files of this upload may have filled the disk. If a file is partial, it is really full. */
  #mayFitAlone(error: unknown): boolean {
    const { inPlace, unfinished } = this.#job
    return (
      !inPlace &&
      isEntryError(error) &&
      suggestsFullDisk(error) &&
      unfinished.partial.size <= unfinished.inPlaceCount
    )
  }

  async #copyOne(
    copy: Copy,
    entry: FolderEntry,
    { checkOthers, ...attempt }: Pick<FileCopy, 'index' | 'isRetry'> & { checkOthers?: () => void },
  ): Promise<void> {
    let hash = createHash('sha256')
    let bytes = 0
    const restart = () => {
      if (bytes > 0) {
        hash = createHash('sha256')
        bytes = 0
      }
    }
    const addBytes = (next: Uint8Array) => {
      hash.update(next)
      bytes += next.length
      return next
    }
    const progress = (now: number) => {
      checkOthers?.()
      this.#report(attempt.index, now)
    }

    if ((await copy(entry, { ...attempt, restart, addBytes, progress })) === 'postponed') return
    const { path, size } = entry
    this.#copied.set(path, { path, bytes, sum: hash.digest('hex'), hasShrunk: bytes < size })
  }

  #report(index: number, bytes: number): void {
    this.#job.unfinished.throwIfCancelled()
    const before = this.#reported.get(index) ?? 0
    if (bytes < before) return
    this.#doneBytes += bytes - before
    this.#reported.set(index, bytes)
    this.#job.report(this.#doneBytes, Math.max(this.#doneBytes, this.#totalBytes))
  }
}

export function totalSize(entries: readonly FolderEntry[]): number {
  return entries.reduce((sum, { kind, size }) => sum + (kind === 'file' ? size : 0), 0)
}
