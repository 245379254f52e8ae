import { randomUUID } from 'node:crypto'
import { linkSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { StoreError } from './store-error.ts'

const ATTEMPTS = 10

/**
 * A file that says which process of this machine uses another file: its id and its start time. It is made whole or not at all; the lock of a
 * process that has exited is taken over. If two processes take it over at once, the inode, which {@link check} compares before each write,
 * tells them apart. The lock works for processes of one machine, not for containers that share a file.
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

  /** @throws {@link StoreError} `ELOCKED` when another process has it, or this one. */
  static acquire(path: string): FileLock {
    const text = `${identity(process.pid)} ${randomUUID()} ${bootId()}`
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      if (place(path, text)) return new FileLock(path, text)
      const holder = read(path)
      if (holder === null) continue
      if (isAlive(holder)) throw locked(path, holder)
      takeAway(path, holder)
    }
    throw locked(path, '? ')
  }

  /** @throws {@link StoreError} `ELOCKED` when it is another's by now. */
  check(): void {
    const inode = statSync(this.#path, { throwIfNoEntry: false })?.ino
    if (inode !== this.#inode) throw locked(this.#path, read(this.#path) ?? '? ')
  }

  release(): void {
    if (read(this.#path) === this.#text) rmSync(this.#path, { force: true })
  }
}

function locked(path: string, holder: string): StoreError {
  const [pid] = holder.split(' ')
  return new StoreError(
    `The process ${pid} is already using the file, according to ${path}. If that process is not a nameserver, delete this lock file`,
    'ELOCKED',
  )
}

/** A process, and when it began: numbers of processes are used again. */
function identity(pid: number): string {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1')
    return `${pid} ${stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19]}`
  } catch {
    return `${pid} -`
  }
}

/** Tells one start of the machine from another: afterwards a process can have the same number and the same start time. */
function bootId(): string {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim()
  } catch {
    return '-'
  }
}

function isAlive(holder: string): boolean {
  const [pid = '', since = '-', , boot = '-'] = holder.split(' ')
  if (!/^\d+$/.test(pid)) return false
  if (boot !== '-' && bootId() !== '-' && boot !== bootId()) return false
  try {
    process.kill(Number(pid), 0)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return false
  }
  const now = identity(Number(pid)).split(' ')[1]
  return since === '-' || now === '-' || since === now
}

/** Puts the file there, unless there is one. */
function place(path: string, text: string): boolean {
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

function read(path: string): string | null {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return null
  }
}

/** Takes a stale file away; what turns out to be another's is put back. */
function takeAway(path: string, stale: string): void {
  const away = `${path}.${randomUUID()}`
  try {
    renameSync(path, away)
    if (read(away) !== stale) linkSync(away, path)
  } catch {
    // Somebody else was faster
  } finally {
    rmSync(away, { force: true })
  }
}
