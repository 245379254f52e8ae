import { BoundedMap } from '../../../shared/src/bounded-map.ts'
import { readStatement } from './shell-syntax.ts'
import type { Statement } from './statement.ts'

/** Matches the number and process IDs that a shell prints when it starts a job. */
const JOB_START = /\[\d+\](?: \d+)+$/
/** Matches the notice that a job has ended or stopped, and captures its command. */
const JOB_END = /\[\d+\] {0,2}[+-]? {1,4}(?:\d+ )?[A-Za-z][\w() ]{2,40}? {2,}(\S.*)$/
/**
 * Matches a continuation line of a notice. bash adds a line such as `(wd now: /tmp)`, and zsh lists
 * each command of a pipeline on its own line.
 */
const FURTHER_LINE = /^\(wd now: .*\)$|^ {7}(?:\d+ )?[a-z][\w() ]{2,40}? {2,}(\S.*)/
/** The maximum number of lines in one notice. */
const MAX_NOTICE_LINES = 50
/** The maximum number of words of the jobs' commands that are stored in order to recognise their notices. */
const MAX_WORDS = 10_000

/**
 * Removes a shell's notices about background jobs from the output. No shell option turns the notices off
 * while job control is on. A line counts as a notice only if it names a command that this session has started
 * with `&`.
 */
export class JobNotices {
  readonly #words = new BoundedMap<string, true>(MAX_WORDS)

  /** Returns the text without job notices. Output that precedes a notice on the same line is kept. */
  remove(text: string, statement: Statement): string {
    if (statement.hasJob) this.#remember(statement.text)
    if (this.#words.size === 0 || statement.commands.some(({ words }) => words[0] === 'jobs')) return text
    const lines = text.split(/(?<=\n)/)
    let kept = ''
    for (let at = 0; at < lines.length; at++) {
      const line = lines[at] ?? ''
      const notice = this.#find(line, statement)
      kept += notice === null ? line : line.slice(0, notice.index)
      if (notice?.[1] !== undefined)
        at += this.#countFurtherLines(notice[1], lines.slice(at + 1, at + MAX_NOTICE_LINES))
    }
    return kept
  }

  #remember(text: string): void {
    for (const word of text.match(/\w+/g) ?? []) this.#words.set(word, true)
  }

  #find(line: string, { hasJob }: Statement): RegExpExecArray | null {
    if (!line.endsWith('\n')) return null
    const end = JOB_END.exec(line.slice(0, -1))
    if (end !== null && this.#isKnown(end[1] ?? '')) return end
    return hasJob ? JOB_START.exec(line.slice(0, -1)) : null
  }

  /**
   * Returns how many of `lines` continue a notice. A notice quotes the job's command, which may span several
   * lines if it has a loop, a quoted string or a here-document.
   */
  #countFurtherLines(command: string, lines: readonly string[]): number {
    const isWhole = (count: number) =>
      readStatement([`${command}\n`, ...lines.slice(0, count)].join('')).isComplete
    const isFromJob = (line: string) => (line.match(/\w+/g) ?? []).every((word) => this.#words.has(word))
    const end = Math.max(
      0,
      [...lines, ''].findIndex((_, at) => isWhole(at)),
    )
    // dash truncates the command in a notice, so a one-line command may look unfinished, and the next lines
    // may be real output. Count those lines as part of the notice only in two cases:
    // - the command starts with a loop, `if` or `case`
    // - every word in those lines has occurred in the command of a background job
    const hasBlock = /^[({ ]*(for|while|until|if|case)\b/.test(command)
    let count = hasBlock || lines.slice(0, end).every(isFromJob) ? end : 0
    // bash ends a here-document with an empty line
    if (count > 0 && command.includes('<<') && lines[count] === '\n') count++
    while (this.#isFurtherLine(lines[count] ?? '')) count++
    return count
  }

  #isFurtherLine(line: string): boolean {
    const [found, command] = FURTHER_LINE.exec(line.trimEnd()) ?? []
    return found !== undefined && (command === undefined || this.#isKnown(command))
  }

  /** Returns whether the first word of `command` has occurred in a job of this session. */
  #isKnown(command: string): boolean {
    return this.#words.has(/\w+/.exec(command)?.[0] ?? '')
  }
}
