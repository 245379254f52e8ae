import { randomUUID } from 'node:crypto'
import { linkSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { StoreError } from './store-error.ts'

const MAX_ACQUIRE_ATTEMPTS = 10

/**
 * A lock file that contains the pid and start time of its holder. It is created atomically. If the holder has
 * exited, the next process takes the lock over. If two processes do that at once, only one keeps the lock.
 * The other finds out before its next write, when {@link check} sees that the file was replaced.
 *
 * A holder in another container looks as if it had exited, so its lock is taken over, too.
 */
export class FileLock {
  readonly #path: string
  readonly #text: string
  readonly #inode: number

  private constructor(path: string, text: string) {
    this.#path = path
    this.#text = text
    this.#inode = statSync(path).ino
  }

  /**
   * Takes the lock at `path`. A lock that a dead process has left behind is replaced.
   *
   * @throws {@link StoreError} `ELOCKED` if any process, including this one, holds the lock.
   */
  static acquire(path: string): FileLock {
    const text = `${identifyProcess(process.pid)} ${randomUUID()} ${readBootId()}`
    for (let attempt = 0; attempt < MAX_ACQUIRE_ATTEMPTS; attempt++) {
      if (tryCreate(path, text)) return new FileLock(path, text)
      const holder = readLock(path)
      if (holder === null) continue
      if (isAlive(holder)) throw createLockedError(path, holder)
      removeStale(path, holder)
    }
    throw createLockedError(path, '? ')
  }

  /**
   * Checks that this process still holds the lock.
   *
   * @throws {@link StoreError} `ELOCKED` if another process has taken the lock over.
   */
  check(): void {
    const inode = statSync(this.#path, { throwIfNoEntry: false })?.ino
    // Also compare the content, because a new lock file may reuse the old file's inode. Ignore a failed
    // read (`EMFILE`, for example), which does not mean that the lock is lost
    const holder = readLock(this.#path)
    if (inode !== this.#inode || (holder !== null && holder !== this.#text))
      throw createLockedError(this.#path, holder ?? '? ')
  }

  release(): void {
    if (readLock(this.#path) === this.#text) rmSync(this.#path, { force: true })
  }
}

function createLockedError(path: string, holder: string): StoreError {
  const [pid] = holder.split(' ')
  return new StoreError(
    `The process ${pid} is already using the file, according to ${path}. If that process is not a nameserver, delete this lock file`,
    'ELOCKED',
  )
}

/** Identifies a process by its pid and start time, because pids are reused. */
function identifyProcess(pid: number): string {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1')
    return `${pid} ${stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19]}`
  } catch {
    return `${pid} -`
  }
}

/**
 * Reads the kernel's boot id. The lock includes it because, after a reboot, another process can have the same
 * pid and start time.
 */
function readBootId(): string {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim()
  } catch {
    return '-'
  }
}

function isAlive(holder: string): boolean {
  const [pid = '', since = '-', , boot = '-'] = holder.split(' ')
  if (!/^\d+$/.test(pid)) return false
  if (boot !== '-' && readBootId() !== '-' && boot !== readBootId()) return false
  try {
    process.kill(Number(pid), 0)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return false
  }
  const startTime = identifyProcess(Number(pid)).split(' ')[1]
  return since === '-' || startTime === '-' || since === startTime
}

/** Creates the lock file atomically. Returns false if it already exists. */
function tryCreate(path: string, text: string): boolean {
  const draft = `${path}.${randomUUID()}`
  try {
    writeFileSync(draft, text, { mode: 0o600 })
    linkSync(draft, path)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
    throw StoreError.of('The lock cannot be created', error)
  } finally {
    rmSync(draft, { force: true })
  }
}

function readLock(path: string): string | null {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return null
  }
}

/**
 * Removes a stale lock file. If the removed file turns out to be a new lock that another process has just
 * created, puts it back.
 */
function removeStale(path: string, stale: string): void {
  const movedPath = `${path}.${randomUUID()}`
  try {
    renameSync(path, movedPath)
    if (readLock(movedPath) !== stale) linkSync(movedPath, path)
  } catch {
    // Another process has already removed or replaced the lock file
  } finally {
    rmSync(movedPath, { force: true })
  }
}
