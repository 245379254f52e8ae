import { createHash, type Hash } from 'node:crypto'
import { closeSync, fstatSync, openSync, readFileSync, type Stats, statSync } from 'node:fs'
import { normalizeText } from '../../packages/shared/src/encoding.ts'
import { READ_FLAGS, refuseExposedFile } from '../certificates/file.ts'
import { fileFingerprint } from '../certificates/fingerprint.ts'
import { CzmqError, type ErrorCode, errnoOf } from '../common/errors.ts'
import { setImmediate } from '../common/timers.ts'
import type { PasswordFileSource } from '../raw/threads/zap-commands.ts'
import type { Warn } from './link.ts'
import { LineProblems, type PasswordTable, readPasswordLines } from './password-lines.ts'
import { type PasswordChecker, passwordMatches } from './passwords.ts'

/** The name for a password file's secrets in error messages. */
export const SECRETS_DESCRIPTION = 'the passwords'

/** The maximum file size, enough for about 20 million users. Reading more would hold up authentication. */
const MAX_FILE_SIZE = 2 ** 30
/** For this many milliseconds after a change, a file without a final line break may be half-written. */
const MAX_WRITE_DURATION_MS = 2000
const LF = 0x0a

/**
 * The passwords in a file, which is read again when it changes. No client is accepted while the file is
 * unreadable, too large, or exposed despite `refuseExposed`.
 */
export class PasswordFile implements PasswordChecker {
  readonly #source: PasswordFileSource
  readonly #warn: Warn
  #fingerprint: string | null = null
  #lines = new ParsedLines()
  #reportedProblem = ''
  /** The time of the file's last change; null while the file cannot be read. */
  #changedAt: number | null = null
  #lastBatchId = Number.NaN

  constructor(source: PasswordFileSource, warn: Warn) {
    this.#source = source
    this.#warn = warn
    // Deferred, because a file with a million users would block the caller for a second
    setImmediate(() => this.#refresh())
  }

  get isComplete(): boolean {
    if (this.#changedAt === null) return false
    return this.#lines.hasFinalNewline || Math.abs(Date.now() - this.#changedAt) >= MAX_WRITE_DURATION_MS
  }

  accepts(username: Uint8Array, password: Uint8Array): boolean {
    this.#refresh()
    return passwordMatches(this.#lines.table, username, password)
  }

  lacks(name: string, batchId: number): boolean {
    if (batchId !== this.#lastBatchId) this.#refresh()
    this.#lastBatchId = batchId
    return this.isComplete && !this.#lines.table.has(name)
  }

  /**
   * Reads the file if it has changed. Its state is recorded first, so that changes during reading are noticed
   * next time.
   */
  #refresh(): void {
    try {
      const stats = statSync(this.#source.file, { bigint: true })
      const fingerprint = fileFingerprint(stats)
      if (fingerprint === this.#fingerprint) return
      this.#fingerprint = fingerprint
      this.#changedAt = Number(stats.ctimeMs)
      this.#lines = this.#lines.update(normalizeText(readRegularFile(this.#source)))
      this.#warnIfNew(String(this.#lines.problems), ', ')
    } catch (error) {
      this.#fingerprint = null
      this.#lines = new ParsedLines()
      this.#changedAt = null
      const { message } = this.#source.mayBeSecret ? hiddenPathError(error as Error) : (error as Error)
      this.#warnIfNew(`no user can connect: ${message}`, ': ')
    }
  }

  /** Warns of a problem, unless it is the same as the previous one. */
  #warnIfNew(problem: string, separator: string): void {
    if (problem !== '' && problem !== this.#reportedProblem)
      this.#warn(`Passwords in '${this.#source.mayBeSecret ? '…' : this.#source.file}'${separator}${problem}`)
    this.#reportedProblem = problem
  }
}

/**
 * The parsed lines of a file. Large files usually grow at the end, so if the known lines are unchanged, only
 * the new lines are parsed.
 */
class ParsedLines {
  readonly table: PasswordTable = new Map()
  readonly problems: LineProblems = new LineProblems()
  #size = 0
  #digest = ''
  #nextLineNumber = 1
  /** Whether the last line ends with a line break. If not, that line may still change. */
  #endsWithNewline = false

  get hasFinalNewline(): boolean {
    return this.#endsWithNewline && this.#size > 0
  }

  /** Returns the parsed lines for the file's new content. */
  update(content: Buffer): ParsedLines {
    const seen = createHash('sha256').update(content.subarray(0, this.#size))
    const grows =
      this.#endsWithNewline && content.length >= this.#size && seen.copy().digest('hex') === this.#digest
    const known = grows ? this : new ParsedLines()
    known.#read(content, grows ? seen : createHash('sha256'))
    return known
  }

  #read(content: Buffer, seen: Hash): void {
    const lines = content.subarray(this.#size)
    this.#nextLineNumber = readPasswordLines(lines, this.table, this.problems, this.#nextLineNumber)
    this.#size = content.length
    this.#digest = seen.update(lines).digest('hex')
    this.#endsWithNewline = content.length === 0 || content.at(-1) === LF
  }
}

/** Returns the error for a path that may be a secret. It has no `cause`, whose message contains the path. */
export function hiddenPathError(cause: NodeJS.ErrnoException): CzmqError {
  const code = (cause.code ?? 'UNKNOWN') as ErrorCode
  const message = `${code}: the path of the password file cannot be used. It looks like a secret, so it is not shown. Pass a path or a Map`
  return new CzmqError(code, message, { syscall: 'open', ...errnoOf(cause) })
}

/** Reads a regular file. Reading a pipe or a device might never end, and would block all authentication. */
function readRegularFile({ file, refuseExposed }: PasswordFileSource): Buffer {
  const descriptor = openSync(file, READ_FLAGS)
  try {
    const found = fstatSync(descriptor)
    requirePasswordFile(file, found)
    if (refuseExposed) refuseExposedFile(file, found.mode, SECRETS_DESCRIPTION)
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
    throw new CzmqError('EISDIR', `EISDIR: '${path}' is a directory, not a password file`)
  if (!found.isFile()) throw new CzmqError('EINVAL', `EINVAL: '${path}' is not a regular file`)
  if (found.size > MAX_FILE_SIZE)
    throw new CzmqError('EFBIG', `EFBIG: '${path}' is larger than 1 GiB, the limit for a password file`)
}
