import { SU_MARK } from './password-question.ts'
import type { Prompts } from './prompts.ts'
import { findSuCommands, mayChangePrompt, mayEndShell, startsShell } from './shell-programs.ts'
import { PIPE_FUNCTION, wrapStatement } from './shell-setup.ts'
import { readStatement, type SimpleCommand, type Statement } from './shell-syntax.ts'
import type { Recording } from './transport.ts'

/** Matches the control characters that a terminal acts on, other than the tab and the ends of lines. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what is looked for
const CONTROL_CHARACTER = /[\x01-\x08\x0b\x0c\x0e-\x1f\x7f]/
/** Matches the characters that busybox's line editor acts on, or does not echo as they are. */
const EDITED_CHARACTER = /\t|\P{ASCII}/u
/** Matches the commands that change the prompt, if they cannot be wrapped. */
const PROMPT_ASSIGNMENT = /^\s*(export\s+)?PS1=/
const RENAMING_COMMAND = /^\s*hostname\s+[^-\s]/
/** Matches the commands with which a network device enters a higher level, and may ask for its password. */
const LEVEL_COMMAND = /^\s*(su(p|pe|per)?|en(a|ab|abl|able)?)(\s+\S+){0,2}\s*$/
/** Matches the commands that may start a shell on a network device. There, `sh` means `show`. */
const DEVICE_SHELL_COMMAND = /^\s*(bash|su|sudo|vtysh)\b/

/** Matches the command `less`, but not the name of a function or a pattern of `case`. */
const PAGER_COMMAND = /^less(?![^\s;<&])(?![ \t]*([()]|\|(?!\|)))/

/** The text of one exchange, and what to expect of it. */
export interface Input {
  /** A line of the command, or all lines of a wrapped statement. */
  readonly line: string
  /** The text to type instead, if the statement is wrapped; see `shell-setup.ts`. */
  readonly wrapped?: string | undefined
  /** The statement that the line belongs to, if the peer may be a shell. */
  readonly statement?: Statement | undefined
  /** Whether the shell has been waiting for this line, as the rest of a statement. */
  readonly isContinued?: boolean
  /** Whether the statement continues after this line. */
  readonly isUnfinished?: boolean | undefined
  /** Whether an earlier statement of the command has started a job, which may print while this line is typed. */
  readonly isAfterJob?: boolean | undefined
  readonly changesPrompt?: boolean
  /** Whether `su` is expected to ask for its password. */
  readonly asksForSu?: boolean
  /** Whether the command has asked the shell to end, in this line or an earlier one. */
  readonly mayEnd?: boolean | undefined
}

/** Divides a command into the inputs that are typed one after the other. */
export class Script {
  readonly lines: readonly string[]
  /** The number of lines that have been taken. */
  index = 0
  readonly #text: string
  readonly #prompts: Prompts
  readonly #recording: Recording | null | undefined
  #position = 0
  #statement: Statement | undefined
  /** The position up to which the last statement was read. No text is read twice, to keep the time linear. */
  #readUpTo = 0
  #mayEnd = false
  #hasJob = false

  constructor(command: string, prompts: Prompts, recording?: Recording | null) {
    this.lines = command.split(/\r?\n/)
    this.#text = this.lines.join('\n')
    this.#prompts = prompts
    this.#recording = recording
  }

  /** @param isContinued whether the shell waits for the rest of a statement */
  take(isContinued = false): Input {
    const line = this.lines[this.index] ?? ''
    if (!isContinued) this.#statement = this.#read(line)
    const input = this.#plan(line, isContinued)
    this.index += input.wrapped === undefined ? 1 : (input.statement?.lineCount ?? 1)
    this.#position += input.line.length + 1
    if (!this.#prompts.isShell) return input
    const { statement } = input
    const isUnfinished = this.#position <= this.#readUpTo || statement?.isComplete === false
    const isAfterJob = this.#hasJob
    if (!isUnfinished) this.#hasJob ||= statement?.hasJob === true
    if (!isUnfinished && this.#hasJob) this.#skipBlankLines()
    return { ...input, isUnfinished, isAfterJob }
  }

  /** Skips blank lines, because their echo cannot be told from a job's output. */
  #skipBlankLines(): void {
    while (this.lines[this.index]?.trim() === '')
      this.#position += (this.lines[this.index++] ?? '').length + 1
  }

  #read(line: string): Statement | undefined {
    const { isShell, mayBeShell, mode } = this.#prompts
    if (!isShell && !mayBeShell && (mode === 'config' || !DEVICE_SHELL_COMMAND.test(line))) return undefined
    if (!isShell || this.#position < this.#readUpTo) return readStatement(line)
    const statement = readStatement(this.#text, this.#position)
    this.#readUpTo = this.#position + statement.text.length
    return statement
  }

  #plan(line: string, isContinued: boolean): Input {
    const { isShell, hasBecomeRoot } = this.#prompts
    const statement = this.#statement
    const su = statement === undefined ? [] : findSuCommands(statement, hasBecomeRoot)
    const wrapped =
      isContinued || statement === undefined ? undefined : this.#chooseWrapping(line, statement, su)
    this.#mayEnd ||= isShell && statement !== undefined && mayEndShell(statement)
    return {
      line: wrapped === undefined ? line : (statement?.text ?? line),
      wrapped,
      statement,
      isContinued,
      changesPrompt:
        (statement !== undefined && startsShell(statement)) ||
        (wrapped === undefined && !isContinued && PROMPT_ASSIGNMENT.test(line)) ||
        (!isShell && RENAMING_COMMAND.test(line)),
      asksForSu: su.length > 0 || (!isShell && LEVEL_COMMAND.test(line)),
      mayEnd: this.#mayEnd,
    }
  }

  #chooseWrapping(line: string, statement: Statement, su: readonly SimpleCommand[]): string | undefined {
    const wrapped = this.#wrap(statement, su, findPagers(statement))
    const recording = this.#recording
    if (wrapped === undefined || !recording || recording.has(wrapped)) return wrapped
    // Transcripts of earlier releases have pagers and here-documents as the program wrote them
    const earlier = this.#wrap(statement, su, [])
    if (earlier !== undefined && recording.has(earlier)) return earlier
    return recording.has(line) ? undefined : wrapped
  }

  /**
   * Wraps a statement if typing would change it, if it may replace our prompt, if it runs a pager, or if it
   * runs both `su` and other programs that may ask for a password.
   */
  #wrap(
    statement: Statement,
    su: readonly SimpleCommand[],
    pagers: readonly SimpleCommand[],
  ): string | undefined {
    const { kind = null, prompt } = this.#prompts.shell ?? {}
    if (kind === null) return undefined
    const { text, isComplete, commands } = statement
    const marked = insertWords(text, commands.length > 1 ? su : [], pagers)
    const hasKeys =
      /[!-~]/.test(text) &&
      (CONTROL_CHARACTER.test(text) || (kind === 'with editor' && EDITED_CHARACTER.test(text)))
    // bash prints no prompt after a continued line of a here-document
    const lacksPrompt = kind === 'bash' && statement.hasContinuedDocument
    const isNeeded = hasKeys || lacksPrompt || marked !== text || mayChangePrompt(statement)
    return prompt === 'foreign' || (isComplete && isNeeded) ? wrapStatement(marked, kind) : undefined
  }
}

/** Returns the commands that run `less` on the terminal. An alias would change what `command -v` prints. */
function findPagers({ text, commands }: Statement): SimpleCommand[] {
  return commands.filter(
    ({ start, isInSubshell }) => !isInSubshell && PAGER_COMMAND.test(text.slice(start, start + 32)),
  )
}

/** Makes each of the commands in `su` print `SU_MARK` when it starts, and each pager write to a pipe. */
function insertWords(text: string, su: readonly SimpleCommand[], pagers: readonly SimpleCommand[]): string {
  const insertions = [
    ...su.map(({ start }) => ({ start, word: `$(echo ${SU_MARK} >&2)` })),
    ...pagers.map(({ start }) => ({ start, word: `${PIPE_FUNCTION} ` })),
  ].sort((one, other) => one.start - other.start)
  const parts = insertions.map(({ start, word }, at) => word + text.slice(start, insertions[at + 1]?.start))
  return text.slice(0, insertions[0]?.start) + parts.join('')
}
