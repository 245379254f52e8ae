import type { Modes } from './modes.ts'
import { isPlace } from './output.ts'
import { endsLikePrompt, isRenamed, isRenewed, outputBefore, type Prompt, renewed } from './prompt.ts'
import { isLikeShell, type ShellState } from './shell-prompt.ts'

/** So many ms without anything new make a prompt of a line that is another one than before. */
export const RENEWED = 50
/** So many ms make a prompt of the end of a line. */
const BEHIND = 100
/** So many ms decide about a line that could also be part of an output, or the reply to something else. */
export const UNSURE = 300
/** No prompt is longer. */
const LONGEST = 4096

/** A prompt that is true if nothing follows it for `quiet` ms. */
export interface Found {
  readonly prompt: Prompt
  readonly quiet: number
  /** Output in the same line. */
  readonly before?: string
}

/** The prompts that a device has shown, and the mode that it is in by the last one. */
export class Prompts {
  /** The driver's mode with this prompt, `exec` if it has no modes, or `other`. */
  mode = 'other'
  /** Is it a shell that shows our prompt? */
  isShell = false
  last: Prompt | null = null
  /** The line above the prompt, such as `[edit system]`, or an empty string if the device prints none. */
  place = ''
  #modes: Modes
  #sign = '$'
  readonly #settle: number
  /** Prompts outside of shells, to which `exit` may lead back. */
  readonly #outside = new Map<string, Prompt>()

  /** @param settle so many ms without anything new end a reply */
  constructor(modes: Modes, settle: number) {
    this.#modes = modes
    this.#settle = settle
  }

  /** The prompt with the line above it. For a shell, it is the sign of its user. */
  get text(): string {
    return this.isShell ? this.#sign : `${this.place}\n${this.last?.text ?? ''}`.trim()
  }

  /** Goes on with the modes of another driver. */
  use(modes: Modes): void {
    this.#modes = modes
    if (this.isShell) this.#enter(modes.of(this.#sign, null)?.mode ?? null)
    else if (this.last !== null) this.show({ ...this.last }, this.place)
  }

  /** A prompt that was learned, or that has followed a command, with the line above it. */
  show(prompt: Prompt, above = ''): void {
    const place = isPlace(above) ? above : ''
    if (prompt === this.last && place === this.place && !this.isShell) return
    const found = this.#modes.of(prompt.text, this.last?.name ?? null, place)
    this.last = { ...prompt, name: found?.name ?? prompt.name }
    this.place = place
    this.isShell = false
    this.#outside.set(prompt.text, this.last)
    this.#enter(found?.mode ?? null)
  }

  /** Our prompt, which tells the user. */
  showShell({ sign }: ShellState): void {
    this.isShell = true
    this.#sign = sign
    this.#enter(this.#modes.of(sign, null)?.mode ?? null)
  }

  /** `false` if the driver knows the last prompt as that of a mode without a shell. */
  get mayBeShell(): boolean {
    return this.mode === 'other' || this.#modes.isShell(this.mode) || this.#modes.names.length === 0
  }

  /** Is the last prompt that of a shell, which could have one of ours? */
  isLikeShell(before: 'login' | 'shell' | 'other'): boolean {
    const text = this.last?.text ?? ''
    if (isLikeShell(text)) return true
    if (before === 'login') return this.#modes.hasShell
    // "PS1=done" was typed in a shell; what ends like a prompt may be that of another program
    return before === 'shell' && !endsLikePrompt(text)
  }

  /** The prompt that a line is or ends with, or null. */
  find(line: string, command: string, isLeaving: boolean): Found | null {
    if (this.isShell) {
      const outside = isLeaving
        ? [...this.#outside.values()].find(({ pattern }) => pattern.test(line))
        : undefined
      return outside === undefined ? null : { prompt: outside, quiet: RENEWED }
    }
    const { last } = this
    if (last === null) return null
    if (last.pattern.test(line)) return { prompt: last, quiet: this.#settle }
    const isShort = line.length <= LONGEST
    const isOther = isShort && (this.#modes.isPrompt(line) || isRenamed(last, line, command))
    const before = outputBefore(last, line)
    // A new name may end with the old one
    if (before !== null && !(isOther && /[-_./]$/.test(before)))
      return { prompt: last, quiet: BEHIND, before }
    if (!isShort) return null
    if (this.#modes.knows(line, last.name)) return { prompt: renewed(last, line), quiet: this.#settle }
    if (isRenewed(last, line) || this.#outside.has(line))
      return { prompt: renewed(last, line), quiet: RENEWED }
    return isOther ? { prompt: renewed(last, line, 'renamed'), quiet: UNSURE } : null
  }

  #enter(mode: string | null): void {
    this.mode = mode ?? (this.#modes.names.length === 0 ? 'exec' : 'other')
  }
}
