import { EXIT_COMMAND } from '../session/exchange.ts'
import type { Position } from '../session/session.ts'

/** Matches a command that only changes the directory, and is safe to repeat. */
const PLAIN_CD = /^\s*cd( +([\w~/.@+,:=][\w~/.@+,:=-]*|'[^'\n]*'|"[^"$`\n]*"))?\s*$/
/** Matches commands that change a shell's directory or user. */
const DIRECTORY_OR_USER_COMMAND = /(^|[;&\n])\s*(cd|pushd|popd|su|newgrp|sudo +(su|-[is]))(\s|;|$)/
/** Matches commands that set variables or options of a shell. */
const SETTING_COMMAND = /(^|[;&\n])\s*((export|setenv|source|\.|set|unset|umask|alias)\s|\w+=\S*\s*(;|$))/
/** The maximum number of `cd` commands that are repeated in a new session. */
const MAX_CD_STEPS = 64

/**
 * The state of an ended session: either the mode and commands that restore it, or a description of what
 * cannot be restored.
 */
export type LostState =
  | { readonly mode: string; readonly commands: readonly string[] }
  | { readonly what: string }

/**
 * Tracks the state that commands have produced: the mode, and a shell's directory, user and variables. When
 * the session ends, the next one restores that state or reports its loss.
 */
export class SessionStateTracker {
  /** The mode and prompt after the login, and after the last command. */
  #loginPosition: Position | null = null
  #lastPosition: Position | null = null
  /** The `cd` commands that lead to the shell's current directory. */
  #cdCommands: string[] = []
  /**
   * The distinct commands that changed the directory or user in a way that cannot be replayed. Two are enough
   * to decide whether any of them differs from the next command, so no more are kept.
   */
  #unrepeatableCommands = new Set<string>()
  #hasVariables = false
  #pendingLostState: LostState | null = null

  begin(home: Position): void {
    this.forget()
    this.#loginPosition = home
  }

  /**
   * Records the effect of a command.
   *
   * @param position null if the command ended the session, as `exit` does
   */
  recordCommand(position: Position | null, command = '', isOk = true): void {
    if (position === null && EXIT_COMMAND.test(command)) this.forget()
    if (position === null) return
    // A different prompt may mean another user's shell, which has its own directory
    if (this.#cdCommands.length > 0 && position.prompt !== this.#lastPosition?.prompt)
      this.#recordUnrepeatable('cd')
    this.#lastPosition = position
    if (!position.isShell) return
    this.#hasVariables ||= SETTING_COMMAND.test(command)
    if (!PLAIN_CD.test(command) || this.#cdCommands.length === MAX_CD_STEPS) {
      if (DIRECTORY_OR_USER_COMMAND.test(command)) this.#recordUnrepeatable(command)
    } else if (isOk)
      this.#cdCommands = /^\s*cd(\s*$| +['"]?\/| +~)/.test(command)
        ? [command]
        : [...this.#cdCommands, command]
  }

  #recordUnrepeatable(command: string): void {
    if (this.#unrepeatableCommands.size < 2) this.#unrepeatableCommands.add(command)
  }

  forget(): void {
    this.#lastPosition = null
    this.#cdCommands = []
    this.#unrepeatableCommands = new Set()
    this.#hasVariables = false
    this.#pendingLostState = null
  }

  /**
   * Returns whether shell variables were set, and resets the flag. The caller reports their loss in the error
   * of the command that failed, so that the next command does not report it again.
   */
  takeVariables(): boolean {
    const had = this.#hasVariables
    this.#hasVariables = false
    return had
  }

  /**
   * Returns the lost state and forgets it. A change of directory or user does not count as lost if `next` is
   * the only command that caused it, because that command is about to run again.
   */
  takeLostState(next: string): LostState | null {
    const lost = this.#pendingLostState ?? this.#computeLostState(next)
    this.forget()
    return lost
  }

  /** Puts the lost state back, after the login that should have restored it failed. */
  putBack(lost: LostState | null): void {
    this.#pendingLostState = lost
  }

  /**
   * Runs `work`. If the session is lost meanwhile, resets the tracked mode and prompt to their values from
   * before `work`, so that the next session ignores the modes that `work` entered.
   */
  async preserveDuring<T>(work: () => Promise<T>, isLost: () => boolean): Promise<T> {
    const before = this.#lastPosition
    try {
      return await work()
    } finally {
      if (isLost()) this.#lastPosition = before
    }
  }

  #computeLostState(next: string): LostState | null {
    const [home, last] = [this.#loginPosition, this.#lastPosition]
    if (home === null || last === null) return null
    if ([...this.#unrepeatableCommands].some((each) => each !== next))
      return { what: "the shell's directory or user" }
    if (this.#hasVariables) return { what: "the shell's variables" }
    const isRestorable =
      toPositionKey(home) === toPositionKey(last) ||
      (last.mode !== home.mode && !['config', 'other'].includes(last.mode))
    return isRestorable
      ? { mode: last.mode, commands: this.#cdCommands }
      : { what: `the mode with the prompt ${JSON.stringify(last.prompt)}` }
  }
}

/**
 * Returns a key for comparing two prompts and their modes. The key omits digits, which may be a clock, and
 * the asterisk that marks unsaved changes.
 */
function toPositionKey({ mode, prompt }: Position): string {
  return `${mode} ${prompt.replace(/[\d*]/g, '')}`
}
