import { isUtf8 } from 'node:buffer'
import { hash } from 'node:crypto'

/**
 * Parses `user=password` lines, as CZMQ's `zhash_save` writes them. Every byte is significant, a line that
 * starts with `#` is a comment, and the last line for a user applies. A stray space or quote would lock a
 * user out, so such lines are reported.
 */

/** Password digests by username. Both are Latin-1 strings, with one character per byte. */
export type PasswordTable = Map<string, string>

const LF = 0x0a
const EQUALS = 0x3d
const HASH = 0x23
const SPACE = 0x20
const TAB = 0x09
const CR = 0x0d
/** The longest username or password that PLAIN can send. */
const MAX_CREDENTIAL_LENGTH = 255
/** The maximum number of line numbers in a message about one problem. */
const MAX_LINES_SHOWN = 5
/** The first bytes of `"`, `'` and typographic quotes. */
const QUOTE_FIRST_BYTES: readonly (number | undefined)[] = [0x22, 0x27, 0xe2]
const QUOTED_PATTERN = /^(?:".*"|'.*'|[\u2018-\u201f].*[\u2018-\u201f])$/s

/**
 * Returns a password's digest. Only digests are stored, so comparing takes the same time for passwords of any
 * length.
 */
export function digest(password: Uint8Array | string): string {
  return hash('sha256', password, 'binary')
}

/**
 * Collects problems in lines that may lock their users out. It stores line numbers, never the content of a
 * line.
 */
export class LineProblems {
  readonly #lines = new Map<string, number[]>()
  readonly #counts = new Map<string, number>()

  add(problem: string, line: number): void {
    const lines = this.#lines.getOrInsert(problem, [])
    if (lines.length < MAX_LINES_SHOWN) lines.push(line)
    this.#counts.set(problem, (this.#counts.get(problem) ?? 0) + 1)
  }

  /** Formats the problems as `line 3: …; lines 4, 5 and 8 more: …`. Returns '' if there are none. */
  toString(): string {
    const described = [...this.#lines].map(([problem, lines]) => {
      const more = (this.#counts.get(problem) ?? 0) - lines.length
      const numbers = `${lines.join(', ')}${more > 0 ? ` and ${more} more` : ''}`
      return `${lines.length > 1 ? 'lines' : 'line'} ${numbers}: ${problem}`
    })
    return described.join('; ')
  }
}

/** Parses lines into a table. Returns the number of the next line. */
export function readPasswordLines(
  lines: Buffer,
  table: PasswordTable,
  problems: LineProblems,
  first: number,
): number {
  // Check the encoding and the control characters once for the whole buffer. Most files have no such
  // problems, and checking line by line would take longer than the parsing itself
  const clean = { text: isUtf8(lines), controls: !lines.includes(0) && !lines.includes(CR) }

  let number = first
  for (let start = 0; start < lines.length; number++) {
    const found = lines.indexOf(LF, start)
    const end = found < 0 ? lines.length : found
    if (end > start && lines[start] !== HASH) {
      const equals = indexOfEquals(lines, start, end)
      // PLAIN cannot send a longer username, so storing it would only waste memory
      if (equals > start && equals < end && equals - start <= MAX_CREDENTIAL_LENGTH)
        table.set(lines.toString('latin1', start, equals), digest(lines.subarray(equals + 1, end)))
      const problem = findLineProblem(lines, start, equals, end, clean)
      if (problem !== null) problems.add(problem, number)
    }
    start = end + 1
  }
  return number
}

/** Finds `=` within one line. If the line has no `=`, `indexOf` would search all the following lines. */
function indexOfEquals(lines: Buffer, start: number, end: number): number {
  let at = start
  while (at < end && lines[at] !== EQUALS) at++
  return at
}

function findLineProblem(
  lines: Buffer,
  start: number,
  equals: number,
  end: number,
  clean: { text: boolean; controls: boolean },
): string | null {
  if (equals === end) return isBlank(lines, start, end) ? null : 'no "=" between user and password'
  if (equals === start) return 'no user before "="'
  if (equals - start > MAX_CREDENTIAL_LENGTH || end - equals - 1 > MAX_CREDENTIAL_LENGTH)
    return `a user or password of more than ${MAX_CREDENTIAL_LENGTH} bytes, which PLAIN cannot send`

  if (!clean.text && !isUtf8(lines.subarray(start, end)))
    return 'not UTF-8, so a client that sends UTF-8 is refused; save the file as UTF-8'
  if (
    isSpace(lines[start]) ||
    isSpace(lines[equals - 1]) ||
    isSpace(lines[end - 1]) ||
    isSpace(lines[equals + 1])
  )
    return 'whitespace around the user or the password, which counts as part of it'
  if (!clean.controls && hasNulOrCr(lines.subarray(start, end)))
    return 'a control character, which counts as part of the user or the password'

  const isQuoted = hasQuotes(lines, start, equals) || hasQuotes(lines, equals + 1, end)
  return isQuoted ? 'quotes around the user or the password, which count as part of it' : null
}

function isBlank(lines: Buffer, start: number, end: number): boolean {
  return end - start <= MAX_CREDENTIAL_LENGTH && lines.toString('latin1', start, end).trim() === ''
}

function isSpace(byte: number | undefined): boolean {
  return byte === SPACE || byte === TAB
}

/** Whether a line contains NUL or CR, which come from other encodings and line endings. */
function hasNulOrCr(line: Buffer): boolean {
  return line.includes(0) || line.includes(CR)
}

function hasQuotes(lines: Buffer, start: number, end: number): boolean {
  return (
    end > start &&
    QUOTE_FIRST_BYTES.includes(lines[start]) &&
    QUOTED_PATTERN.test(lines.toString('utf8', start, end))
  )
}
