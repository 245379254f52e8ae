import { constants } from 'node:fs'
import { type FileHandle, open, rename, rm } from 'node:fs/promises'
import { dirname } from 'node:path'
import { crc32 } from 'node:zlib'
import { MAX_TIMER_MS } from '../../../../shared/src/duration.ts'
import { warnOnce } from '../../../../shared/src/warn-once.ts'
import { StoreError } from './store-error.ts'

const HEADER = 'czmq-names 1\n'
/**
 * The error message for every write after a fatal error. An error is fatal if a partial line could not be
 * removed, or if flushing to disk failed.
 */
const BROKEN_MESSAGE = 'The journal can no longer be written, because of an earlier error'

/**
 * When writes are flushed to disk: before they are acknowledged, at an interval in milliseconds, or never.
 */
export type SyncPolicy = 'always' | 'never' | number

interface PendingLine {
  readonly line: string
  readonly apply: () => void
  readonly resolve: () => void
  readonly reject: (error: Error) => void
}

/** Formats a journal line: the CRC-32 of the JSON in hex, a space, and the JSON. */
export function formatLine(value: unknown): string {
  const json = JSON.stringify(value)
  return `${crc32(json).toString(16).padStart(8, '0')} ${json}\n`
}

function parseLine(line: string): unknown {
  const json = line.slice(9)
  if (line[8] !== ' ' || Number.parseInt(line.slice(0, 8), 16) !== crc32(json)) return undefined
  return JSON.parse(json)
}

/**
 * An append-only file of lines. Lines that are queued during a write are written together. They are flushed
 * with `fdatasync` before they are applied and acknowledged, so they survive a crash.
 *
 * After a failed write, as on a full disk, the file is truncated to its previous length. If `fdatasync` or
 * the truncation fails, all further writes are rejected, because the state of the disk is unknown.
 */
export class JournalFile {
  readonly path: string
  readonly #sync: SyncPolicy
  #handle: FileHandle
  /** The offset after the last complete line. */
  #size = 0
  #queue: PendingLine[] = []
  #writing: Promise<void> | null = null
  #fatalError: StoreError | null = null
  readonly #timer: NodeJS.Timeout | undefined
  /** The number of lines in the file. */
  lines = 0
  /** The number of corrupt lines that were skipped. */
  damaged = 0

  private constructor(path: string, handle: FileHandle, sync: SyncPolicy) {
    this.path = path
    this.#handle = handle
    this.#sync = sync
    if (typeof sync === 'number')
      this.#timer = setInterval(() => void this.#flush(), Math.min(sync, MAX_TIMER_MS)).unref()
  }

  /** Opens or creates a journal, and calls `read` with the value of each line. */
  static async open(path: string, sync: SyncPolicy, read: (value: unknown) => void): Promise<JournalFile> {
    let handle: FileHandle | undefined
    try {
      handle = await open(path, constants.O_RDWR | constants.O_CREAT, 0o600)
      const file = new JournalFile(path, handle, sync)
      await file.#load(read)
      return file
    } catch (error) {
      await discard(handle)
      throw StoreError.of(`The journal ${path} cannot be opened`, error)
    }
  }

  /** Reads all lines. Removes an incomplete last line, and skips corrupt lines. */
  async #load(read: (value: unknown) => void): Promise<void> {
    const { buffer, bytesRead } = await this.#handle.read(Buffer.alloc(HEADER.length), 0, HEADER.length, 0)
    const fileStart = buffer.toString('latin1', 0, bytesRead)
    if (!HEADER.startsWith(fileStart))
      throw new StoreError(`${this.path} is not the journal of a nameserver`, 'EBADMSG')
    if (fileStart.length < HEADER.length) {
      await this.#writeHeader()
      return
    }

    const content = await this.#handle.readFile()
    this.#size = content.lastIndexOf(0x0a) + 1
    const lines = content.subarray(HEADER.length, this.#size).toString('utf8').split('\n').slice(0, -1)
    for (const each of lines) {
      const value = parseLine(each)
      if (value === undefined) this.damaged++
      else read(value)
    }
    this.lines = lines.length
    if (this.#size < content.length) await this.#handle.truncate(this.#size)
  }

  async #writeHeader(): Promise<void> {
    await this.#handle.truncate(0)
    await writeAll(this.#handle, Buffer.from(HEADER), 0)
    this.#size = HEADER.length
    if (this.#sync !== 'never') await this.#handle.datasync()
    await syncFolder(this.path)
  }

  /** Appends a line, and calls `apply` once it is written. Concurrent appends are batched. */
  append(line: string, apply: () => void): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#queue.push({ line, apply, resolve, reject })
      this.#writing ??= this.#flushQueue()
    })
  }

  async #flushQueue(): Promise<void> {
    // Batch the lines that are appended in the same tick
    await Promise.resolve()
    while (this.#queue.length > 0) {
      const batch = this.#queue.splice(0)
      try {
        await this.#write(Buffer.from(batch.map((each) => each.line).join('')))
        this.lines += batch.length
        for (const each of batch) each.apply()
        for (const each of batch) each.resolve()
      } catch (error) {
        for (const each of batch) each.reject(error as Error)
      }
    }
    // Clear this with no await after the loop's last check. Otherwise a line appended in between would not
    // start a new loop
    this.#writing = null
  }

  async #write(bytes: Buffer): Promise<void> {
    if (this.#fatalError) throw this.#fatalError
    await this.beforeWrite()

    try {
      await writeAll(this.#handle, bytes, this.#size)
    } catch (error) {
      await this.#handle.truncate(this.#size).catch((cause) => this.#markBroken(cause))
      throw StoreError.of(`The journal ${this.path} cannot be written`, error)
    }

    try {
      if (this.#sync === 'always') await this.#handle.datasync()
    } catch (error) {
      throw this.#markBroken(error)
    }
    this.#size += bytes.length
  }

  /** A hook that runs before each write. If it throws, the pending appends reject with its error. */
  beforeWrite: () => void | Promise<void> = () => undefined

  #markBroken(cause: unknown): StoreError {
    this.#fatalError = StoreError.of(BROKEN_MESSAGE, cause)
    return this.#fatalError
  }

  /**
   * Atomically replaces all lines. On failure, the file is unchanged. The caller must ensure that no write is
   * in progress.
   */
  async replace(lines: readonly string[]): Promise<void> {
    const path = `${this.path}.new`
    const content = Buffer.from(HEADER + lines.join(''))
    let handle: FileHandle | undefined
    try {
      handle = await open(path, 'w+', 0o600)
      await writeAll(handle, content, 0)
      await handle.datasync()
      await this.#renameOverJournal(path)
    } catch (error) {
      await discard(handle)
      await rm(path, { force: true })
      throw StoreError.of(`The journal ${this.path} cannot be compacted`, error)
    }

    const oldHandle = this.#handle
    this.#handle = handle
    this.#size = content.length
    this.lines = lines.length
    await discard(oldHandle)
    await syncFolder(this.path)
  }

  /**
   * Renames a file over the journal. Windows cannot replace an open file, so on Windows the journal is closed
   * first.
   */
  async #renameOverJournal(path: string): Promise<void> {
    if (process.platform !== 'win32') return rename(path, this.path)
    await this.#handle.close()
    try {
      await rename(path, this.path)
    } catch (error) {
      this.#handle = await open(this.path, 'r+')
      throw error
    }
  }

  async close(): Promise<void> {
    clearInterval(this.#timer)
    await this.#writing
    if (this.#sync !== 'never') await this.#flush()
    await this.#handle.close()
  }

  /** Flushes lines that are already acknowledged. NFS reports a failed write only once, here or at the close. */
  async #flush(): Promise<void> {
    await this.#handle.datasync().catch(({ code, message }: NodeJS.ErrnoException) => {
      // The timer can fire while the handle is closed
      if (code === 'EBADF' || this.#fatalError) return
      this.warnOfFailure(`The journal ${this.path} may have lost its latest changes: ${message}`)
    })
  }

  /** Warns only once, because stderr may be on the same disk, and Node exits at the second warning that it cannot write. */
  warnOfFailure(text: string): void {
    warnOnce(text, { type: 'DaemonWarning', code: 'CZMQ_REMOTE_UNWRITABLE_JOURNAL', source: this })
  }
}

/** Closes a file whose content no longer matters. NFS reports failed writes here, which must not stop a cleanup. */
async function discard(handle: FileHandle | undefined): Promise<void> {
  await handle?.close().catch(() => undefined)
}

async function writeAll(handle: FileHandle, bytes: Buffer, position: number): Promise<void> {
  for (let offset = 0; offset < bytes.length;) {
    const { bytesWritten } = await handle.write(bytes, offset, bytes.length - offset, position + offset)
    offset += bytesWritten
  }
}

/** Flushes the directory, so that a created or renamed file survives a crash. */
async function syncFolder(path: string): Promise<void> {
  try {
    const folder = await open(dirname(path), 'r')
    await folder.sync().finally(() => folder.close())
  } catch {
    // Not every platform can sync a directory
  }
}
