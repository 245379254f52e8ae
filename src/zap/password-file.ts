import { createHash, type Hash } from 'node:crypto'
import { closeSync, fstatSync, openSync, readFileSync, type Stats, statSync } from 'node:fs'
import { READ, requireHidden } from '../certificates/file.ts'
import { CzmqError } from '../common/errors.ts'
import { normalizeText } from '../common/text.ts'
import { setImmediate } from '../common/timers.ts'
import type { PasswordFileSource } from '../raw/threads/zap-agent.ts'
import type { Warn } from './link.ts'
import { LineProblems, type PasswordTable, readPasswordLines } from './password-lines.ts'
import { matches, type Passwords } from './passwords.ts'
import { isTransient, TemporaryFailure } from './temporary-failure.ts'

/** The name for a password file's secrets in error messages. */
export const PASSWORDS = 'the passwords'

/** The maximum file size, enough for about 20 million users. Reading more would hold up authentication. */
const LARGEST = 2 ** 30
/** For this many milliseconds after a change, a file can change again without getting a new timestamp. */
const SETTLED = 100
const LF = 0x0a

/**
 * The passwords in a file, which is read again when it changes. No client is accepted while the file is
 * unreadable, too large, or exposed despite `refuseExposed`.
 */
export class PasswordFile implements Passwords {
  readonly #source: PasswordFileSource
  readonly #warn: Warn
  #state: string | null = null
  #lines = new KnownLines()
  #told = ''

  constructor(source: PasswordFileSource, warn: Warn) {
    this.#source = source
    this.#warn = warn
    // Deferred, because a file with a million users would block the caller for a second
    setImmediate(() => this.#readAhead())
  }

  #readAhead(): void {
    try {
      this.#refresh()
    } catch {
      // The first client's request tries again
    }
  }

  accepts(username: Uint8Array, password: Uint8Array): boolean {
    this.#refresh()
    return matches(this.#lines.table, username, password)
  }

  /**
   * Reads the file if it has changed. Its state is recorded first, so that changes during reading are noticed
   * next time.
   */
  #refresh(): void {
    try {
      const state = stateOf(this.#source.file)
      if (state !== null && state === this.#state) return
      this.#state = state
      this.#lines = this.#lines.with(normalizeText(readRegular(this.#source)))
      this.#tell(String(this.#lines.problems), ', ')
    } catch (error) {
      this.#state = null
      this.#lines = new KnownLines()
      if (isTransient(error)) throw new TemporaryFailure()
      this.#tell(`no user can connect: ${(error as Error).message}`, ': ')
    }
  }

  /** Warns of a problem, unless it is the same as the previous one. */
  #tell(problem: string, before: string): void {
    if (problem !== '' && problem !== this.#told)
      this.#warn(`Passwords in '${this.#source.file}'${before}${problem}`)
    this.#told = problem
  }
}

/**
 * The parsed lines of a file. Large files usually grow at the end, so if the known lines are unchanged, only
 * the new lines are parsed.
 */
class KnownLines {
  readonly table: PasswordTable = new Map()
  readonly problems: LineProblems = new LineProblems()
  #size = 0
  #digest = ''
  #next = 1
  /** Whether the last line ends with a line break. If not, that line may still change. */
  #complete = false

  /** Returns the parsed lines for the file's new content. */
  with(content: Buffer): KnownLines {
    const seen = createHash('sha256').update(content.subarray(0, this.#size))
    const grows = this.#complete && content.length >= this.#size && seen.copy().digest('hex') === this.#digest
    const known = grows ? this : new KnownLines()
    known.#read(content, grows ? seen : createHash('sha256'))
    return known
  }

  #read(content: Buffer, seen: Hash): void {
    const lines = content.subarray(this.#size)
    this.#next = readPasswordLines(lines, this.table, this.problems, this.#next)
    this.#size = content.length
    this.#digest = seen.update(lines).digest('hex')
    this.#complete = content.length === 0 || content.at(-1) === LF
  }
}

/**
 * Returns a string that changes whenever the file changes; null if the last change is too recent to be sure.
 */
function stateOf(path: string): string | null {
  const { ino, size, mtimeNs, ctimeNs, ctimeMs } = statSync(path, { bigint: true })
  if (Math.abs(Date.now() - Number(ctimeMs)) < SETTLED) return null
  return `${ino} ${size} ${mtimeNs} ${ctimeNs}`
}

/** Reads a regular file. Reading a pipe or a device might never end, and would block all authentication. */
function readRegular({ file, refuseExposed }: PasswordFileSource): Buffer {
  const descriptor = openSync(file, READ)
  try {
    const found = fstatSync(descriptor)
    requirePasswordFile(file, found)
    if (refuseExposed) requireHidden(file, found.mode, PASSWORDS)
    return readFileSync(descriptor)
  } finally {
    closeSync(descriptor)
  }
}

/**
 * Throws if a file cannot be a password file.
 *
 * @throws {@link CzmqError} `EISDIR`, `EINVAL` for a pipe or a device, `EFBIG`.
 */
export function requirePasswordFile(path: string, found: Stats): void {
  if (found.isDirectory())
    throw new CzmqError('EISDIR', `EISDIR: '${path}' is a directory, not a file of passwords`)
  if (!found.isFile()) throw new CzmqError('EINVAL', `EINVAL: '${path}' is not a regular file`)
  if (found.size > LARGEST)
    throw new CzmqError('EFBIG', `EFBIG: '${path}' has more than 1 GiB, the most for a file of passwords`)
}
