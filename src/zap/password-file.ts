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

/** What is secret in a file of passwords. */
export const PASSWORDS = 'the passwords'

/** A larger file is not read: it would hold up authentication. This is enough for some 20 million users. */
const LARGEST = 2 ** 30
/** A file that was changed more recently than this many milliseconds can change again without a new time stamp. */
const SETTLED = 100
const LF = 0x0a

/**
 * Passwords in a file, which is read again when it has changed. While it cannot be read, is too large, or is exposed although
 * that is refused, no client is accepted.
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
    // Not at once: whoever gives a file of a million users would wait for a second
    setImmediate(() => this.#readAhead())
  }

  #readAhead(): void {
    try {
      this.#refresh()
    } catch {
      // The first client has it tried again
    }
  }

  accepts(username: Uint8Array, password: Uint8Array): boolean {
    this.#refresh()
    return matches(this.#lines.table, username, password)
  }

  /** The state is taken before reading: what is written meanwhile is read next time. */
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

  /** Once, until something else is wrong. */
  #tell(problem: string, before: string): void {
    if (problem !== '' && problem !== this.#told)
      this.#warn(`Passwords in '${this.#source.file}'${before}${problem}`)
    this.#told = problem
  }
}

/** What was read of a file. Large ones mostly grow at their end, so if the known lines are the same, only new ones are read. */
class KnownLines {
  readonly table: PasswordTable = new Map()
  readonly problems: LineProblems = new LineProblems()
  #size = 0
  #digest = ''
  #next = 1
  /** Whether the last line has an end. Otherwise it can go on, or be another one. */
  #complete = false

  /** What is known when this is in the file. */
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

/** Text that is another one when the file has changed; null when that cannot be known. */
function stateOf(path: string): string | null {
  const { ino, size, mtimeNs, ctimeNs, ctimeMs } = statSync(path, { bigint: true })
  if (Math.abs(Date.now() - Number(ctimeMs)) < SETTLED) return null
  return `${ino} ${size} ${mtimeNs} ${ctimeNs}`
}

/** Reading a pipe or a device may never end, and no client would be authenticated meanwhile. */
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
 * Refuses what cannot be a file of passwords.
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
