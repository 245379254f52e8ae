// Most lines are typed as they are. In POSIX shells and zsh, a statement can also be wrapped: it is quoted,
// and run by `eval` between two functions of the setup. `_czmq_begin` prints a mark. `_czmq_end` restores our
// prompt, or prints it as a line if the prompt is read-only or is not expanded. Both functions preserve `$?`.

import { type AnalysedStatement, Command } from './analysis.ts'
import { measureLongestLine, SHORT_LINE_BYTES } from './long-lines.ts'
import { SU_MARK, SUDO_MARKS } from './password-question.ts'
import { hasPrompt, isPlain, type Program } from './shell-programs.ts'
import { call, PIPE_FUNCTION } from './shell-setup.ts'
import { readStatement } from './shell-syntax.ts'
import type { Traits } from './shell-traits.ts'
import type { Recording } from './transport.ts'

/** The number of bytes after which a wrapped line is split, to stay below any line limit. */
const MAX_PIECE_BYTES = 700
/** Matches the control characters that a terminal acts on, except tab, CR and LF. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern must match control characters
const CONTROL_CHARACTER = /[\x01-\x08\x0b\x0c\x0e-\x1f\x7f]/
/** Matches the command `less`, but not the name of a function or a pattern of `case`. */
const PAGER_COMMAND = /^less(?![^\s;<&])(?![ \t]*([()]|\|(?!\|)))/

/** A word to insert at a position of a statement's text. */
type Insertion = readonly [position: number, word: string]

interface Wrapping {
  readonly traits: Traits
  /** The commands that are expected to ask for the password of another account. */
  readonly su: readonly Program[]
  /**
   * Whether to wrap the statement regardless of its content. Set if our prompt might not appear after an
   * unwrapped statement.
   */
  readonly isForced: boolean
}

/** Returns the text to type for a statement, or undefined if its lines are typed as they are. */
export function chooseWrapping(
  statement: AnalysedStatement,
  options: Wrapping,
  recording?: Recording | null,
): string | undefined {
  const wrapped = wrapIfNeeded(statement, options)
  if (!recording) return wrapped
  const [line = ''] = statement.text.split('\n')
  if (recording.has(wrapped ?? line)) return wrapped
  // A transcript may wrap statements differently. Try each form,
  // and use the form that the transcript contains
  const marks = markSu(statement, options.su)
  const earlier = [[...marks, ...pipePagers(statement)], marks].map((each) =>
    wrapStatement(statement.text, options.traits, each),
  )
  if (wrapped !== undefined) earlier.push(wrapped.replace(buildInputLoop(options.traits), ''))
  return earlier.find((each) => recording.has(each)) ?? (recording.has(line) ? undefined : wrapped)
}

function wrapIfNeeded(statement: AnalysedStatement, options: Wrapping): string | undefined {
  const { text, inputStart, isComplete } = statement
  const { traits, su, isForced } = options
  const needsWhole = () => isForced || (needsWrapping(statement, traits) && isAlteredByTyping(text, traits))
  if (inputStart !== null && !needsWhole()) return wrapFirstCommand(statement, inputStart, options)
  const insertions = [
    ...disownJobs(statement, options),
    ...markSudo(statement),
    ...markSu(statement, su),
    ...pipePagers(statement),
  ]
  const isNeeded = isComplete && (insertions.length > 0 || needsWrapping(statement, traits))
  return isNeeded || isForced ? wrapStatement(text, traits, insertions) : undefined
}

/**
 * Wraps the first command, if necessary. That command ends with the CR at `end`. The remaining lines may
 * be further commands, or input for the first command. So they are typed unwrapped, without waiting for
 * a prompt.
 */
function wrapFirstCommand(statement: AnalysedStatement, end: number, options: Wrapping): string | undefined {
  const { text, commands, mayChangePrompt } = statement
  const rest = text.slice(end).replaceAll('\n', '\r')
  const canLoop =
    !CONTROL_CHARACTER.test(rest) &&
    // The loop from `buildInputLoop` overwrites `PIPESTATUS` and `$_`, so `rest` must not read them
    !/\$\{?(pipestatus|_)\b/i.test(rest) &&
    !commands.some(hasPrompt) &&
    rest.split('\r').every((line) => readStatement(line).isComplete)
  const su = options.su.filter(({ start }) => start < end)
  const first = new Command(text.slice(0, end)).statementAt(0)
  const wrapped = wrapIfNeeded(first, { ...options, su, isForced: canLoop && mayChangePrompt })
  const last = call('_czmq_end', options.traits.setup)
  return wrapped?.slice(0, -last.length).concat(canLoop ? buildInputLoop(options.traits) : '', last, rest)
}

/**
 * Returns a shell loop that runs any typed lines that no program has read. With this loop, our prompt appears
 * only once, after the last line.
 */
function buildInputLoop({ setup, evalCommand }: Traits): string {
  const setStatus = call('(exit $_czmq_status)', setup)
  return `while ${call('_czmq_next', setup)}; do ${setStatus}; ${evalCommand} "$_czmq_line"; done; ${setStatus}; `
}

/**
 * Returns whether typing the text unwrapped could truncate its lines or drop its tabs. If the text has a
 * control character such as Ctrl-D, it is meant as keystrokes, so only its line lengths are checked.
 */
function isAlteredByTyping(text: string, { editedCharacters }: Traits): boolean {
  const losesTabs = editedCharacters !== undefined && text.includes('\t') && !CONTROL_CHARACTER.test(text)
  return losesTabs || measureLongestLine(text) > SHORT_LINE_BYTES
}

/** Returns whether further lines follow the end of a wrapped statement. */
export function hasTypedInput(wrapped: string): boolean {
  return wrapped.includes('\r', wrapped.lastIndexOf('_czmq_end'))
}

/**
 * Returns whether a statement must be wrapped, either because the terminal or line editor would act on some
 * of its characters, or because our prompt might not appear afterwards.
 */
function needsWrapping(statement: AnalysedStatement, traits: Traits): boolean {
  const { text, hasContinuedDocument, mayChangePrompt } = statement
  const hasKeys = /[!-~]/.test(text) && (CONTROL_CHARACTER.test(text) || traits.editedCharacters?.test(text))
  return hasKeys || (traits.omitsDocumentPrompt && hasContinuedDocument) || mayChangePrompt
}

/**
 * Returns insertions that print `SU_MARK` just before each `su` starts. The mark distinguishes su's password
 * question from other programs' questions, so a statement with only one command needs no mark.
 */
function markSu({ commands }: AnalysedStatement, su: readonly Program[]): Insertion[] {
  return commands.length > 1 ? su.map(({ start }) => [start, `$(echo ${SU_MARK} >&2)`]) : []
}

/**
 * Returns insertions that print one of `SUDO_MARKS` before each sudo. The mark shows whether that sudo
 * reads its password from stdin or from the terminal. Marks are needed only if both cases may occur.
 *
 * A mark inside a shell function becomes part of the function, so later calls print it too.
 */
function markSudo({ commands }: AnalysedStatement): Insertion[] {
  const sources = commands.map(({ sudo }) => sudo)
  const first = sources.indexOf('input')
  const mayRunSudo = (each: Program) => !isPlain(each) && each.terminator !== '|'
  const isNeeded =
    sources.includes('terminal') || commands[first]?.isInFunction || commands.slice(0, first).some(mayRunSudo)
  // Insert no marks if a mark might precede a keyword or an assignment, where it would change the syntax
  if (first < 0 || !isNeeded || commands.some((each) => each.sudo && isPlain(each))) return []
  return commands.flatMap(({ start, sudo }) =>
    sudo ? [[start, `$(echo ${SUDO_MARKS[sudo]} >/dev/tty)`]] : [],
  )
}

/**
 * Inserts `disown` after the background jobs of a statement that uses `nohup`. The shell disowns all jobs at
 * the next prompt anyway. So `disown` is inserted only if a slow command after the job may delay that prompt,
 * or if wrapping is forced.
 */
function disownJobs({ commands }: AnalysedStatement, { traits, isForced }: Wrapping): Insertion[] {
  const hasNohup = ({ words }: Program) => words.some((word) => /(^|\/)nohup$/.test(word))
  if (traits.disownCommand === undefined || !commands.some(hasNohup)) return []
  const lastSlow = isForced
    ? commands.length
    : commands.findLastIndex((each) => !isPlain(each) || each.name === 'cat')
  return commands
    .filter(({ terminator, isInSubshell }, at) => terminator === '&' && !isInSubshell && at < lastSlow)
    .map(({ ends }) => [ends.at(-1) ?? 0, ` ${traits.disownCommand}; `])
}

/**
 * Makes `less` write to a pipe, which turns paging off. An alias is not used, because it would change what
 * `command -v less` prints.
 */
function pipePagers({ text, commands }: AnalysedStatement): Insertion[] {
  return commands
    .filter(({ start, isInSubshell }) => !isInSubshell && PAGER_COMMAND.test(text.slice(start, start + 32)))
    .map(({ start }) => [start, `${PIPE_FUNCTION} `])
}

/** Wraps a statement. The result has no character that the terminal or a line editor would act on. */
export function wrapStatement(text: string, traits: Traits, insertions: readonly Insertion[] = []): string {
  const sorted = insertions.toSorted(([one], [other]) => one - other)
  const parts = sorted.map(([start, word], at) => word + text.slice(start, sorted[at + 1]?.[0]))
  const lines = (text.slice(0, sorted[0]?.[0]) + parts.join('')).split(/[\r\n]/)
  const quoted = lines.map((line) => quoteLine(line, traits)).join('\r')
  const { setup, evalCommand } = traits
  return ` ${call('_czmq_begin', setup)}; ${evalCommand} '${quoted}'; ${call('_czmq_end', setup)}`
}

function quoteLine(line: string, traits: Traits): string {
  let quoted = ''
  let bytes = 0
  for (const letter of line) {
    const part = quoteLetter(letter, traits)
    bytes += Buffer.byteLength(part)
    quoted += bytes > MAX_PIECE_BYTES ? `'\\\r'${part}` : part
    if (bytes > MAX_PIECE_BYTES) bytes = 0
  }
  return quoted
}

function quoteLetter(letter: string, traits: Traits): string {
  if (letter === '\t') return traits.editedCharacters ? `'"$_czmq_tab"'` : letter
  if (letter === "'") return `'\\''`
  const code = letter.charCodeAt(0)
  return code < 0x20 || code === 0x7f ? `'"$(printf '\\${code.toString(8)}')"'` : letter
}
