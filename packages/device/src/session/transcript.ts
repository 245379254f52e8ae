/*
 * Transcripts are text that people can read and edit:
 *
 *     === telnet://ops@sw1.example.org, 2026-05-04T13:05:11.804Z, format 3
 *     13:05:12.345 < Username:
 *     13:05:12.346 > ops
 *
 * `<` marks a received line, `>` typed text, which ends with a return, and `*` unsolicited text that the
 * device printed later. Timestamps are optional. The last line before a different mark has no line break,
 * because it is a prompt or a question. Empty lines and lines that start with `#` are comments.
 */

import { splitTranscriptLines } from './transcript-lines.ts'

/** One typed input, and the device's response. */
export interface Step {
  /** The typed text including its return; null for the first step of a session. */
  readonly typed: string | null
  readonly received: string
  /** The unsolicited text that the device printed afterwards. */
  readonly later: string
  /** Whether the device ended the session after this step. */
  readonly isLast: boolean
  /** The exit status with which the session ended, if it was recorded. */
  readonly status?: number
  /** The format that the session's title names, if any. */
  readonly format?: number
}

/** The format of new sessions. It tells a replay which rules the recording has followed. */
export const FORMAT = 3
const TITLE_PREFIX = '=== '
const END_LINE = '=== ended by the device'
const STATUS_PREFIX = '=== exit status '
/** The suffix of a key that was typed without a return. */
const NO_RETURN = '\\c'
const ESCAPES: Readonly<Record<string, string>> = { '\\': '\\', r: '\r', n: '\n', b: '\b', e: '\x1b' }

/** Formats a transcript incrementally. */
export class TranscriptWriter {
  readonly #time: () => string
  /**
   * Where the transcript currently ends: inside a received line, after a received line, or elsewhere (null).
   */
  #position: 'line' | 'next line' | null = null
  #rest = ''
  #mark: '<' | '*' = '<'

  /** Creates a writer. `time` returns the timestamp to write before `<` and `>`. */
  constructor(time: () => string) {
    this.#time = time
  }

  title(text: string): string {
    return `${this.finish()}${TITLE_PREFIX}${escapeText(text)}\n`
  }

  /** Formats received text. Its lines are marked with `<` if output was expected, and with `*` if not. */
  received(text: string, isOutputExpected: boolean): string {
    const mark = isOutputExpected ? '<' : '*'
    const end = mark === this.#mark ? '' : this.finish()
    this.#mark = mark
    return end + this.#formatReceived(text)
  }

  #formatReceived(text: string): string {
    const all = this.#rest + text
    // Hold back a trailing CR, which may be the start of a CRLF
    this.#rest = all.endsWith('\r') ? '\r' : ''
    const lines = all.slice(0, all.length - this.#rest.length).match(/[^\n]*\n|[^\n]+$/g) ?? []
    return lines.map((line) => this.#formatLine(line)).join('')
  }

  typed(text: string): string {
    const line = text.endsWith('\r') ? escapeText(text.slice(0, -1)) : `${escapeText(text)}${NO_RETURN}`
    return `${this.finish()}${this.#time()}> ${line}\n`
  }

  ended(status?: number): string {
    return `${this.finish()}${END_LINE}\n${status === undefined ? '' : `${STATUS_PREFIX}${status}\n`}`
  }

  #formatLine(line: string): string {
    if (!line.endsWith('\n')) return this.#formatText(line)
    // A bare LF is written as an escape
    return this.#formatText(line.replace(/\r\n$/, '')) + this.#formatBreak()
  }

  #formatText(text: string): string {
    if (text === '') return ''
    const start = this.#position === 'line' ? '' : `${this.#time()}${this.#mark} `
    this.#position = 'line'
    return start + escapeText(text)
  }

  #formatBreak(): string {
    const start = this.#position === 'line' ? '' : `${this.#time()}${this.#mark} `
    this.#position = 'next line'
    return `${start}\n`
  }

  /** Ends the received text, so that the next mark or title begins a line. */
  finish(): string {
    const rest = this.#formatText(this.#rest)
    const end = this.#position === null ? '' : this.#formatBreak()
    this.#rest = ''
    this.#position = null
    return rest + end
  }
}

/**
 * Parses a transcript into its sessions.
 *
 * @throws SyntaxError naming the line
 */
export function parseTranscript(text: string): Step[][] {
  const sessions: Draft[][] = []
  const current = () => sessions.at(-1) ?? beginSession(sessions)

  for (const [index, line] of splitTranscriptLines(text)) {
    if (line.trim() === '' || line.startsWith('#')) continue
    const [, mark, content = ''] = /^(?:[\d:.]+ )?([<>*])(?: (.*))?$/s.exec(line) ?? []
    const last = current().at(-1)
    if (line === END_LINE && last !== undefined) last.isLast = true
    else if (last?.isLast && line.startsWith(STATUS_PREFIX))
      last.status = Number(line.slice(STATUS_PREFIX.length))
    else if (line.startsWith(TITLE_PREFIX)) beginSession(sessions, parseFormat(line))
    else if (mark === '>')
      current().push({ ...emptyStep(last?.format), typed: parseTyped(content, index + 1) })
    else if (mark === undefined)
      throw new SyntaxError(`line ${index + 1} does not begin with "<", ">" or "*"`)
    else {
      const isLater = mark === '*' || last?.later.length
      last?.[isLater ? 'later' : 'lines'].push(unescapeText(content, index + 1))
    }
  }

  return sessions
    .map((steps) => steps.map(finishStep))
    .filter((steps) => steps.some(({ received }) => received))
}

/** Returns the driver that the first title of a transcript names, or null. */
export function findRecordedDriver(text: string): string | null {
  return /^=== \w+:\/\/.*\/([\w.-]+), \d{4}-.*$/m.exec(text)?.[1] ?? null
}

interface Draft {
  typed: string | null
  lines: string[]
  later: string[]
  isLast: boolean
  status?: number
  format?: number
}

function emptyStep(format?: number): Draft {
  return { typed: null, lines: [], later: [], isLast: false, ...(format !== undefined && { format }) }
}

function parseFormat(title: string): number | undefined {
  const match = /, format (\d+)\s*$/.exec(title)
  return match ? Number(match[1]) : undefined
}

function beginSession(sessions: Draft[][], format?: number): Draft[] {
  const session: Draft[] = [emptyStep(format)]
  sessions.push(session)
  return session
}

function finishStep({ lines, later, ...others }: Draft): Step {
  return { ...others, received: joinLines(lines), later: joinLines(later) }
}

function joinLines(lines: readonly string[]): string {
  const last = lines.length - 1
  return lines.map((line, index) => (index === last || line.endsWith('\n') ? line : `${line}\r\n`)).join('')
}

function parseTyped(content: string, line: number): string {
  // \c counts only if its backslash is not itself escaped
  return /(?<!\\)(?:\\\\)*\\c$/.test(content)
    ? unescapeText(content.slice(0, -NO_RETURN.length), line)
    : `${unescapeText(content, line)}\r`
}

function escapeText(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: a transcript must not move the cursor of its reader
  return text.replace(/[\\\x00-\x08\x0a-\x1f\x7f-\x9f]/g, (letter) => {
    const name = Object.keys(ESCAPES).find((each) => ESCAPES[each] === letter)
    return `\\${name ?? `x${letter.charCodeAt(0).toString(16).padStart(2, '0')}`}`
  })
}

function unescapeText(text: string, line: number): string {
  return text.replace(/\\(?:x([\da-f]{2})|(.?))/gi, (found, code: string | undefined, name: string) => {
    const letter = code === undefined ? ESCAPES[name] : String.fromCharCode(Number.parseInt(code, 16))
    if (letter !== undefined) return letter
    throw new SyntaxError(`line ${line} has ${found}. Write \\\\ for a backslash`)
  })
}
