// A device reads the lines of a banner or macro as text only if it has accepted the first line. Otherwise it
// runs them as commands. So the first line is typed alone, and its reply decides whether the others follow.

import { AMBIGUOUS_SILENCE_MS } from './prompts.ts'
import type { ScreenMatch } from './terminal.ts'

/** Matches the messages with which devices ask for a text. */
const INVITATION =
  /^ *(Enter (TEXT message|macro commands|a new banner)|Please input banner)|Input banner text, and/im
/**
 * How long in ms to wait for a refusal, if a device reads a text without asking for it. This exceeds the 5 s
 * that devices usually wait for a TACACS+ server before they refuse a line.
 */
const REFUSAL_WAIT_MS = 6000

/** What a device has shown since the first line of a text was typed. */
export interface FirstReply {
  /** The output, without the echo, log messages and a final prompt. */
  readonly output: string
  /** Set if the device seems to wait for a command again. `quiet` is the silence that confirms this. */
  readonly prompt: { readonly quiet: number } | null
  /** The time in ms since the line was typed. */
  readonly elapsed: number
}

/** Returns whether the other lines of a text may be typed, and after which silence that is certain. */
export function judgeFirstReply(
  { output, prompt, elapsed }: FirstReply,
  { timeout, isReplay }: { timeout: number; isReplay: boolean },
): ScreenMatch<boolean> {
  if (INVITATION.test(output)) return { value: true, quiet: 0 }
  // Without any objection, the first line was a whole command, as `banner motd ^Call us^` is. The other
  // lines are then meant as commands
  if (prompt !== null) return { value: output.trim() === '', quiet: prompt.quiet }

  const remaining = isReplay ? 0 : REFUSAL_WAIT_MS - elapsed
  return { value: true, quiet: Math.min(Math.max(remaining, AMBIGUOUS_SILENCE_MS), timeout / 2) }
}
