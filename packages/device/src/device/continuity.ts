import { LEAVING } from '../session/exchange.ts'
import type { Position } from '../session/session.ts'

/** A command that only changes the directory, and can be repeated safely. */
const PLAIN_CD = /^\s*cd( +([\w~/.@+,:=][\w~/.@+,:=-]*|'[^'\n]*'|"[^"$`\n]*"))?\s*$/
/** Commands after which a shell is in another directory, or is another user's. */
const MOVING = /(^|[;&\n])\s*(cd|pushd|popd|su|newgrp|sudo +(su|-[is]))(\s|;|$)/
/** Commands that set variables or options of a shell. */
const SETTING = /(^|[;&\n])\s*((export|setenv|source|\.|set|unset|umask|alias)\s|\w+=\S*\s*(;|$))/
/** So many relative changes of the directory are repeated. */
const MOST = 64

/** What a session that has ended was in: how to get there again, or a description of what cannot be restored. */
export type Lost = { readonly mode: string; readonly commands: readonly string[] } | { readonly what: string }

/** Remembers the state that commands have led to, so that the next session does not silently run commands in another one. */
export class Continuity {
  /** Where the login has led, and where the last command has. */
  #home: Position | null = null
  #last: Position | null = null
  /** The commands that lead to the shell's directory. */
  #path: string[] = []
  /** The first two different commands that have moved the shell in another way. */
  #moves = new Set<string>()
  #hasVariables = false
  #kept: Lost | null = null

  begin(home: Position): void {
    this.forget()
    this.#home = home
  }

  /** @param position null if the command has ended the session, as `exit` does */
  note(position: Position | null, command = '', isOk = true): void {
    if (position === null && LEAVING.test(command)) this.forget()
    if (position === null) return
    // Another user's shell has a directory of its own
    if (this.#path.length > 0 && position.prompt !== this.#last?.prompt) this.#move('cd')
    this.#last = position
    if (!position.isShell) return
    this.#hasVariables ||= SETTING.test(command)
    if (!PLAIN_CD.test(command) || this.#path.length === MOST) {
      if (MOVING.test(command)) this.#move(command)
    } else if (isOk)
      this.#path = /^\s*cd(\s*$| +['"]?\/| +~)/.test(command) ? [command] : [...this.#path, command]
  }

  #move(command: string): void {
    if (this.#moves.size < 2) this.#moves.add(command)
  }

  forget(): void {
    this.#last = null
    this.#path = []
    this.#moves = new Set()
    this.#hasVariables = false
    this.#kept = null
  }

  /** Whether variables are lost with a command that has failed. Its error says so, and the next command does not. */
  takeVariables(): boolean {
    const had = this.#hasVariables
    this.#hasVariables = false
    return had
  }

  /** What was lost, once. A command that is the only one to have moved a shell moves it again by itself. */
  take(next: string): Lost | null {
    const lost = this.#kept ?? this.#lost(next)
    this.forget()
    return lost
  }

  /** The login that was to restore it has failed. */
  keep(lost: Lost | null): void {
    this.#kept = lost
  }

  /** Modes that `work` passes through are not the caller's state. */
  async during<T>(work: () => Promise<T>, isLost: () => boolean): Promise<T> {
    const before = this.#last
    try {
      return await work()
    } finally {
      if (isLost()) this.#last = before
    }
  }

  #lost(next: string): Lost | null {
    const [home, last] = [this.#home, this.#last]
    if (home === null || last === null) return null
    if ([...this.#moves].some((each) => each !== next)) return { what: "the shell's directory or user" }
    if (this.#hasVariables) return { what: "the shell's variables" }
    const isRestorable =
      shapeOf(home) === shapeOf(last) || (last.mode !== home.mode && !['config', 'other'].includes(last.mode))
    return isRestorable
      ? { mode: last.mode, commands: this.#path }
      : { what: `the mode with the prompt ${JSON.stringify(last.prompt)}` }
  }
}

/** Digits may be a clock, and a star says that something is not saved. */
function shapeOf({ mode, prompt }: Position): string {
  return `${mode} ${prompt.replace(/[\d*]/g, '')}`
}
