// Types long lines in pieces. A terminal without a line editor truncates a line at its limit, and the shell
// then runs the truncated command. Ctrl-D inside a line flushes the text so far to the shell, which keeps
// reading until the return.

/**
 * The line length that every terminal and line editor accepts. The limit on macOS, the BSDs and busybox is
 * 1024.
 */
export const SHORT_LINE_BYTES = 1000
/** The line limit of a Linux terminal. */
export const TERMINAL_LINE_BYTES = 4095
/**
 * The longest line that is sent to a shell. `buildProbe` passes half of this length to `test` as one
 * argument. In csh, `test` is an external program, so the system's limit on an argument's length applies.
 */
export const MAX_LINE_BYTES: number = 256 * 1024

/** Matches 200 characters (at most 800 bytes) that are not at the end of a line. */
const PIECE = /[^\r]{200}(?=[^\r])/gu

/**
 * How a long line reaches a shell: typed at its prompt, or as input to the `read` command. `read` bypasses
 * the line editors of busybox and fish, which cannot be turned off. The editor of busybox truncates a long
 * line, and the editor of fish takes minutes to process it.
 */
export type Delivery = 'prompt' | 'read'

/** The error for a line that would be truncated. The line was not typed, so the session remains usable. */
export class LineTooLong extends Error {
  /** The number of the command's lines that were already sent. */
  linesSent = 0

  /** Builds the message from "The line has N bytes", followed by `problem`. */
  constructor(bytes: number, problem: string) {
    super(`The line has ${bytes} bytes, ${problem}`)
  }
}

/** Returns the length in bytes of the longest line in a text. */
export function measureLongestLine(text: string): number {
  return text.split(/[\r\n]/).reduce((most, line) => Math.max(most, Buffer.byteLength(line)), 0)
}

/** Splits long lines into pieces by inserting Ctrl-D. */
export function splitIntoPieces(text: string): string {
  return text.replace(PIECE, '$&\x04')
}

/** Builds a command of this length that has no effect, and fails if any part of it is lost. */
export function buildProbe(bytes: number): string {
  const word = 'x'.repeat(Math.ceil((bytes - ' test !  != '.length) / 2))
  return ` test ! ${word} != ${word}`
}
