import type { Dialogue } from './dialogue.ts'
import type { Input, LineResult } from './input.ts'
import type { JobNotices } from './job-notices.ts'
import type { ShellPrompt } from './shell-prompt.ts'
import type { Limits, Terminal } from './terminal.ts'
import type { Recording } from './transport.ts'

export interface SessionParts {
  terminal: Terminal
  dialogue: Dialogue
  /** How long in ms the device must stay silent after a prompt before the reply counts as complete. */
  settle: number
  /** Returns whether the peer is known to be a shell, regardless of its prompt. */
  isShell?: (() => boolean) | undefined
  /** Whether the session's encoding is UTF-8. If so, a shell without a locale gets a UTF-8 locale. */
  isUtf8?: boolean | undefined
  /** The transcript that is being replayed, if any. */
  recording?: Recording | null | undefined
}

/** The parts and the state that all shells on one terminal share. */
export interface SharedParts extends SessionParts {
  readonly send: (input: Input, limits: Limits) => Promise<LineResult>
  readonly ourPrompt: ShellPrompt
  readonly jobNotices: JobNotices
  /** Whether an echo has been seen since the last `stty -echo`. */
  hasEcho: boolean
  /** When a statement with a background job last ran, from `performance.now()`; null if none has. */
  lastJobTime: number | null
}
