// Reports what a long build is doing.

import { appendFileSync } from 'node:fs'

/**
 * Prints a line to stderr. npm shows the output of `prepare` only on failure, so there it also goes to the terminal.
 *
 * @param {string} line
 */
export function printProgress(line) {
  process.stderr.write(`${line}\n`)
  if (process.stderr.isTTY || process.env.npm_lifecycle_event !== 'prepare') return
  try {
    appendFileSync('/dev/tty', `czmq: ${line}\n`)
  } catch {
    // No terminal
  }
}
