// Most lines are typed as they are. In POSIX shells and zsh, a statement can also be wrapped: it is quoted,
// and run by `eval` between two functions of the setup. `_czmq_begin` prints a mark. `_czmq_end` restores our
// prompt, or prints it as a line if the prompt is read-only or is not expanded. Both functions preserve `$?`.

import { type AnalysedStatement, Command } from './analysis.ts'
import { measureLongestLine, SHORT_LINE_BYTES } from './long-lines.ts'
import { type Insertion, listInsertions, markSu, pipePagers, type Wrapping } from './shell-insertions.ts'
import { hasPrompt } from './shell-programs.ts'
import { call } from './shell-setup.ts'
import { readStatement } from './shell-syntax.ts'
import type { Traits } from './shell-traits.ts'
import type { Recording } from './transport.ts'

/** The number of bytes after which a wrapped line is split, to stay below any line limit. */
const MAX_PIECE_BYTES = 700
/** Matches the control characters that a terminal acts on, except tab, CR and LF. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern must match control characters
const CONTROL_CHARACTER = /[\x01-\x08\x0b\x0c\x0e-\x1f\x7f]/

/**
 * How a statement is typed:
 * - `plain`: its lines are typed as they are.
 * - `wrapped`: all of it is wrapped.
 * - `split`: the lines after `inputStart` may be a program's input. Only the command before them may be wrapped.
 */
type Form = { readonly kind: 'plain' | 'wrapped' } | { readonly kind: 'split'; readonly inputStart: number }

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
  const insertions = listInsertions(statement, options)
  const form = chooseForm(statement, options, insertions)
  if (form.kind === 'split') return wrapFirstCommand(statement, form.inputStart, options)
  return form.kind === 'wrapped' ? wrapStatement(statement.text, options.traits, insertions) : undefined
}

function chooseForm(
  statement: AnalysedStatement,
  { traits, isForced }: Wrapping,
  insertions: readonly Insertion[],
): Form {
  if (isForced) return { kind: 'wrapped' }
  const { text, inputStart, isComplete } = statement
  const isUnsafe = hasKeystrokes(text, traits) || mayHidePrompt(statement, traits)

  if (inputStart !== null && !(isUnsafe && isAlteredByTyping(text, traits)))
    return { kind: 'split', inputStart }
  // The shell must ask for the rest of an incomplete statement, which `eval` would refuse
  if (!isComplete) return { kind: 'plain' }
  return { kind: isUnsafe || insertions.length > 0 ? 'wrapped' : 'plain' }
}

/** Returns whether the terminal or the line editor would act on some characters of a command. */
function hasKeystrokes(text: string, { editedCharacters }: Traits): boolean {
  return /[!-~]/.test(text) && (CONTROL_CHARACTER.test(text) || editedCharacters?.test(text) === true)
}

/** Returns whether our prompt might not appear after a statement that is typed as it is. */
function mayHidePrompt(statement: AnalysedStatement, { omitsDocumentPrompt }: Traits): boolean {
  return (omitsDocumentPrompt && statement.hasContinuedDocument) || statement.mayChangePrompt
}

/**
 * Returns whether typing the text unwrapped could truncate its lines or drop its tabs. If the text has a
 * control character such as Ctrl-D, it is meant as keystrokes, so only its line lengths are checked.
 */
function isAlteredByTyping(text: string, { editedCharacters }: Traits): boolean {
  const losesTabs = editedCharacters !== undefined && text.includes('\t') && !CONTROL_CHARACTER.test(text)
  return losesTabs || measureLongestLine(text) > SHORT_LINE_BYTES
}

/**
 * Wraps the first command, if necessary. That command ends with the CR at `end`. The remaining lines may
 * be further commands, or input for the first command. So they are typed unwrapped, without waiting for
 * a prompt.
 */
function wrapFirstCommand(statement: AnalysedStatement, end: number, options: Wrapping): string | undefined {
  const { text, commands, mayChangePrompt } = statement
  const rest = text.slice(end).replaceAll('\n', '\r')
  const canLoop = !commands.some(hasPrompt) && suitsInputLoop(rest)
  const su = options.su.filter(({ start }) => start < end)
  const first = new Command(text.slice(0, end)).statementAt(0)
  const wrapped = wrapIfNeeded(first, { ...options, su, isForced: canLoop && mayChangePrompt })
  const last = call('_czmq_end', options.traits.setup)
  return wrapped?.slice(0, -last.length).concat(canLoop ? buildInputLoop(options.traits) : '', last, rest)
}

/** Returns whether the loop from `buildInputLoop` would run these lines as the shell itself does. */
function suitsInputLoop(lines: string): boolean {
  if (CONTROL_CHARACTER.test(lines)) return false
  // The loop overwrites `PIPESTATUS` and `$_`
  if (/\$\{?(pipestatus|_)\b/i.test(lines)) return false
  return lines.split('\r').every((line) => readStatement(line).isComplete)
}

/**
 * Returns a shell loop that runs any typed lines that no program has read. With this loop, our prompt appears
 * only once, after the last line.
 */
function buildInputLoop({ setup, evalCommand }: Traits): string {
  const setStatus = call('(exit $_czmq_status)', setup)
  return `while ${call('_czmq_next', setup)}; do ${setStatus}; ${evalCommand} "$_czmq_line"; done; ${setStatus}; `
}

/** Returns whether further lines follow the end of a wrapped statement. */
export function hasTypedInput(wrapped: string): boolean {
  return wrapped.includes('\r', wrapped.lastIndexOf('_czmq_end'))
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
