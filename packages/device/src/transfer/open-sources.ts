import { constants } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { closeSource } from './local-files.ts'

/** The maximum number of files that all uploads keep open together. Further files are opened for each read. */
const MAX_KEPT_FILES = 32
let keptCount = 0

/**
 * Keeps the files of a folder's upload open between their reads. As with scp, a file that is replaced or removed
 * meanwhile is then finished in its old version.
 */
export class OpenSources {
  readonly #kept = new Map<string, FileHandle>()
  #isClosed = false

  /** Resolves to a kept or newly opened file. The caller passes it to `keep`, or closes it. */
  async take(path: string): Promise<FileHandle> {
    const file = this.#kept.get(path)
    if (file === undefined)
      return open(path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW)
    this.#kept.delete(path)
    keptCount--
    return file
  }

  /** Takes a file, and keeps it open for its next read if there is room. */
  async keep(path: string, file: FileHandle): Promise<void> {
    if (this.#isClosed || this.#kept.has(path) || keptCount >= MAX_KEPT_FILES) return closeSource(file)
    this.#kept.set(path, file)
    keptCount++
  }

  /** Closes the files that were not read to their end. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all([...this.#kept.keys()].map((path) => this.take(path).then(closeSource)))
  }
}
