import { createHash, type Hash } from 'node:crypto'
import { closeSync, fstatSync, openSync, readFileSync, type Stats, statSync } from 'node:fs'
import { normalizeText } from '../../packages/shared/src/encoding.ts'
import { READ_FLAGS, refuseExposedFile } from '../certificates/file.ts'
import { fileFingerprint } from '../certificates/fingerprint.ts'
import { CzmqError, type ErrorCode, errnoOf } from '../common/errors.ts'
import { setImmediate } from '../common/timers.ts'
import type { PasswordFileSource } from '../raw/zap/commands.ts'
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
  #reportedWarning: string
  /** The time of the file's last change; null while the file cannot be read. */
  #changedAt: number | null = null
  #lastBatchId = Number.NaN

  constructor(source: PasswordFileSource, warn: Warn) {
    this.#source = source
    this.#warn = warn
    this.#reportedWarning = source.reportedWarning ?? ''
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
      this.#lines = this.#lines.update(
        normalizeText(useRegularFile(this.#source, (descriptor) => readFileSync(descriptor))),
      )
      const problems = String(this.#lines.problems)
      this.#warnIfNew(problems && `${describeFile(this.#source)}, ${problems}`)
    } catch (error) {
      this.#fingerprint = null
      this.#lines = new ParsedLines()
      this.#changedAt = null
      this.#warnIfNew(describeUnreadable(this.#source, error as Error))
    }
  }

  /** Emits a warning, unless it is empty, or the same as the previous one. */
  #warnIfNew(warning: string): void {
    if (warning !== '' && warning !== this.#reportedWarning) this.#warn(warning)
    this.#reportedWarning = warning
  }
}

/** Returns the warning that a {@link PasswordFile} would emit if the file cannot be opened. */
export function findPasswordFileWarning(source: PasswordFileSource): string | undefined {
  try {
    statSync(source.file)
    return useRegularFile(source, () => undefined)
  } catch (error) {
    return describeUnreadable(source, error as Error)
  }
}

function describeUnreadable(source: PasswordFileSource, error: Error): string {
  const { message } = source.mayBeSecret ? hiddenPathError(error) : error
  return `${describeFile(source)}: no user can connect: ${message}`
}

function describeFile({ file, mayBeSecret }: PasswordFileSource): string {
  return `Passwords in '${mayBeSecret ? '…' : file}'`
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

/** Opens a regular file for `use`. Reading a pipe or a device might never end, and would block all authentication. */
function useRegularFile<Result>(
  { file, refuseExposed }: PasswordFileSource,
  use: (descriptor: number) => Result,
): Result {
  const descriptor = openSync(file, READ_FLAGS)
  try {
    const found = fstatSync(descriptor)
    requirePasswordFile(file, found)
    if (refuseExposed) refuseExposedFile(file, found.mode, SECRETS_DESCRIPTION)
    return use(descriptor)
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
