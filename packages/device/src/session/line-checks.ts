import type { Answers } from './dialogue.ts'
import {
  LineTooLong,
  MAX_LINE_BYTES,
  measureLongestLine,
  SHORT_LINE_BYTES,
  TERMINAL_LINE_BYTES,
} from './long-lines.ts'
import type { Prompts } from './prompts.ts'
import { readStatement } from './shell-syntax.ts'
import type { Limits } from './terminal.ts'

/**
 * Checks the line lengths of a command, which may send a probe to a shell.
 *
 * @throws LineTooLong if a line would be truncated
 */
export async function checkLines(
  { shell, modes, mode }: Prompts,
  command: string,
  limits: Limits,
): Promise<void> {
  const bytes = measureLongestLine(command)
  if (bytes <= SHORT_LINE_BYTES) return
  if (bytes > MAX_LINE_BYTES) throw new LineTooLong(bytes, `and the limit is ${MAX_LINE_BYTES}`)
  if (shell === null) {
    // A CLI that the driver knows has a line editor, which accepts long lines. Any other program may be
    // subject to the terminal's line limit
    if (bytes <= TERMINAL_LINE_BYTES || (modes.names.length > 0 && mode !== 'other')) return
    throw new LineTooLong(bytes, `but a terminal may cut it after ${TERMINAL_LINE_BYTES}`)
  }
  // No check is needed if the shell's prompt is read-only. Every statement is then wrapped (see
  // `shell-wrapping.ts`), which splits long lines
  if (shell.state.prompt === 'foreign') return
  if (bytes > (shell.longLines?.bytes ?? 0))
    await shell.probeLongLines(bytes, { ...limits, maxOutput: undefined })
  if (shell.longLines === null) throw new LineTooLong(bytes, 'and this shell would cut it')
  const lines = command.split(/[\r\n]/)
  if (shell.longLines.delivery === 'prompt' || lines.length === 1) return
  const lastLong = lines.findLastIndex((line) => Buffer.byteLength(line) > SHORT_LINE_BYTES)
  if (command.includes('\r') || !lines.slice(0, lastLong + 1).every(isWholeCommand))
    throw new LineTooLong(bytes, 'and this shell accepts such a line only as a separate command')
}

/**
 * Returns whether a line can be read and run on its own. The parser knows only POSIX syntax, so the result is
 * false for a line with a backslash, a backquote or a keyword of fish.
 */
function isWholeCommand(line: string): boolean {
  const { isComplete, commands } = readStatement(line)
  const hasBlock = commands.some(({ words }) =>
    /^(switch|begin|function|and|or|not|time)$/.test(words[0] ?? ''),
  )
  return isComplete && !hasBlock && !/[\\`]/.test(line)
}

/**
 * Checks that each answer fits on one line of a terminal.
 *
 * @throws LineTooLong if an answer may be truncated
 */
export function checkAnswers(answers: Answers = []): void {
  for (const [, answer] of answers) {
    const bytes = typeof answer === 'string' ? Buffer.byteLength(answer) : 0
    if (bytes > TERMINAL_LINE_BYTES)
      throw new LineTooLong(bytes, `but a terminal may cut an answer after ${TERMINAL_LINE_BYTES}`)
  }
}
