// Handles unsolicited log messages, which a device may print at any time: before or inside an echo, in
// output, or after a prompt.

import { findBannerLines } from '../common/banners.ts'
import type { Screen } from './screen.ts'

/** The number of characters at the start of a line that are matched. */
const MAX_MATCH_LENGTH = 512
/** Matches a prompt that is followed by a log message on the same line. */
const LEADING_PROMPT = /^[^#>\]]{0,100}[#>\]] ?/
/**
 * If the output has more log messages than this, none is removed, because the command probably prints a log.
 */
const MAX_INTERLEAVED_LOGS = 10
/**
 * Matches commands that show or search stored text, such as a log file. Log messages in their output are
 * kept.
 */
const STORED_TEXT_COMMAND =
  /log|\b(more|type|cat|zcat|less|head|tail|e?grep|file|show-tech|tech\S*|diag\S*|debug\S*|trace\S*|hist\S*|event\S*|alarm\S*|crash\S*|\S*dump|context|archive|\S*buffer|messages|report|banner)\b|\w:\S|\.txt\b|\| *(i|b|s|match)/i

/** Matches the line with which syslogd announces a message on a terminal. The message is the next line. */
const SYSLOGD_HEADER = /^Message from syslogd@\S+ at .* \.\.\. *$/
/** Further log messages. They are removed only from a configuration, because other output may have such lines. */
const LOGS_IN_CONFIGURATION = [
  // Debug messages of IOS
  /^(\d+: )?[*.]?[A-Z][a-z]{2} +\d+ (\d{4} )?\d\d:\d\d:\d\d(\.\d+)?( [A-Z]{2,5})?: /,
  // Switches that name the severity with a letter, as in %AAA-I-CONNECT
  /^\d\d-[A-Z][a-z]{2}-\d{4} \d\d:\d\d:\d\d :?%\w+-[A-Z]-\w/,
  // NX-OS
  /^\d{4} [A-Z][a-z]{2} +\d+ [\d:.]+ \S+ %\$ VDC-\d+ %\$ /,
  // RouterOS
  /^([\d:]{8} )?echo: [a-z\d-]+(,[a-z\d-]+)+ /,
  // FRRouting
  /^\d{4}[/-]\d\d[/-]\d\d [\d:.]{8,} (\[[A-Z]+\] \w+: |[A-Z\d]+: \[\w{5}-\w{5}\])/,
  SYSLOGD_HEADER,
]

/** The line at which a device may be waiting for input. */
export interface LastLine {
  readonly text: string
  /** The line's index on the screen. */
  readonly index: number
}

/** Returns whether a line is an unsolicited log message. */
export function isLog(line: string, logs: readonly RegExp[]): boolean {
  const start = line.slice(0, MAX_MATCH_LENGTH)
  return logs.some((each) => start.search(each) >= 0)
}

/**
 * Returns the text before a log message on its line, which is empty or a prompt. Returns null if the line has
 * no message.
 */
export function textBeforeLog(line: string, logs: readonly RegExp[]): string | null {
  if (logs.length === 0) return null
  if (isLog(line, logs)) return ''
  const prompt = LEADING_PROMPT.exec(line)?.[0]
  return prompt !== undefined && isLog(line.slice(prompt.length), logs) ? prompt : null
}

/** Returns the last line of the screen, skipping any complete or partial log messages after it. */
export function findLastLine(screen: Screen, logs: readonly RegExp[]): LastLine {
  const { pendingText: waiting, count } = screen
  const last = { text: waiting, index: count }
  if (waiting !== '' && textBeforeLog(waiting, logs) === null) return last
  const all = [...screen.above, waiting]
  let hasLog = false
  for (let back = 0; back < all.length; back++) {
    const line = all[all.length - 1 - back] ?? ''
    if (line.trim() === '') continue
    const before = textBeforeLog(line, logs)
    if (before === null) return hasLog ? { text: line, index: count - back } : last
    if (before !== '') return { text: before, index: count - back }
    hasLog = true
  }
  return { text: '', index: count }
}

/** Removes interleaved log messages from output, including the empty line that precedes each. */
export function removeLogs(
  output: readonly string[],
  command: string,
  logs: readonly RegExp[],
): readonly string[] {
  if (logs.length === 0 || STORED_TEXT_COMMAND.test(command)) return output
  const found = new Set<number>()
  for (const [index, line] of output.entries())
    if (isLog(line, logs) && found.add(index).size > MAX_INTERLEAVED_LOGS) return output
  return removeLines(output, found)
}

/** Removes all log messages from a configuration, whichever command has shown it. */
export function removeLogsFromConfiguration(text: string, logs: readonly RegExp[]): string {
  const lines = text.split('\n')
  const patterns = [...logs, ...LOGS_IN_CONFIGURATION]
  const found = new Set<number>()
  for (const [index, line] of lines.entries())
    if (isLog(line, patterns) || SYSLOGD_HEADER.test(lines[index - 1] ?? '')) found.add(index)
  return removeLines(lines, found).join('\n')
}

/** Removes the lines with these indexes, and an empty line before each. Banners keep their text. */
function removeLines(output: readonly string[], found: Set<number>): readonly string[] {
  if (found.size === 0) return output
  for (const index of findBannerLines(output)) found.delete(index)
  return output.filter((line, index) => !found.has(index) && !(line === '' && found.has(index + 1)))
}
