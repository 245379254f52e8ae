// Messages that a device prints by itself, at any moment: before an echo, inside it, in an output, or behind a prompt.

import type { Screen } from './screen.ts'

/** So much of the beginning of a line is matched. */
const SIGHT = 512
/** The end of a prompt that a message follows in the same line. */
const PROMPT = /^[^#>\]]{0,100}[#>\]] ?/
/** More messages than this in an output are what the command was asked for. */
const FEW = 10
/** Commands that show or search stored text, in which messages are the output. */
const STORED =
  /log|\b(more|type|cat|zcat|less|head|tail|e?grep|file|show-tech|tech\S*|diag\S*|debug\S*|trace\S*|hist\S*|event\S*|alarm\S*|crash\S*|\S*dump|context|archive|\S*buffer|messages|report)\b|\w:\S|\.txt\b|\| *(i|b|s|match)/i

/** The line at which a device waits, if it does. */
export interface LastLine {
  readonly text: string
  /** Its number on the screen. */
  readonly index: number
}

/** Is this a line that the device has printed by itself? */
export function isLog(line: string, logs: readonly RegExp[]): boolean {
  const start = line.slice(0, SIGHT)
  return logs.some((each) => start.search(each) >= 0)
}

/** What stands before a message in its line, which is nothing or a prompt; null if the line has no message. */
export function beforeLog(line: string, logs: readonly RegExp[]): string | null {
  if (logs.length === 0) return null
  if (isLog(line, logs)) return ''
  const prompt = PROMPT.exec(line)?.[0]
  return prompt !== undefined && isLog(line.slice(prompt.length), logs) ? prompt : null
}

/** The last line of a screen. Messages behind it do not count, with or without their line break. */
export function lastLineOf(screen: Screen, logs: readonly RegExp[]): LastLine {
  const { waiting, count } = screen
  const last = { text: waiting, index: count }
  if (waiting !== '' && beforeLog(waiting, logs) === null) return last
  const all = [...screen.above, waiting]
  let hasLog = false
  for (let back = 0; back < all.length; back++) {
    const line = all[all.length - 1 - back] ?? ''
    if (line.trim() === '') continue
    const before = beforeLog(line, logs)
    if (before === null) return hasLog ? { text: line, index: count - back } : last
    if (before !== '') return { text: before, index: count - back }
    hasLog = true
  }
  return { text: '', index: count }
}

/** An output without the messages that have interrupted it, and without the line break that the device sends before each. */
export function withoutLogs(
  output: readonly string[],
  command: string,
  logs: readonly RegExp[],
): readonly string[] {
  if (logs.length === 0 || STORED.test(command)) return output
  const found = new Set<number>()
  for (const [index, line] of output.entries())
    if (isLog(line, logs) && found.add(index).size > FEW) return output
  if (found.size === 0) return output
  return output.filter((line, index) => !found.has(index) && !(line === '' && found.has(index + 1)))
}
