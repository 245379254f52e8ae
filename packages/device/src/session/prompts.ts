import type { Modes } from './modes.ts'
import { isPlace } from './output.ts'
import { endsLikePrompt, isRenamed, isRenewed, outputBefore, type Prompt, renewed } from './prompt.ts'
import { isLikeShell, type ShellState } from './shell-prompt.ts'

/** The silence after which a changed prompt is accepted. */
export const RENEWED = 50
/** The silence after which a prompt at the end of an output line is accepted. */
const BEHIND = 100
/** The silence required for a line that could also be output, or the reply to an earlier command. */
export const UNSURE = 300
const LONGEST = 4096

/** A possible prompt, which is accepted if nothing follows it for `quiet` ms. */
export interface Found {
  readonly prompt: Prompt
  readonly quiet: number
  /** The output that precedes the prompt on the same line. */
  readonly before?: string
}

/** Tracks the prompts that a device has shown, and derives its mode from the last one. */
export class Prompts {
  /**
   * The driver's mode for the last prompt: `exec` if the driver has no modes, and `other` if none matches.
   */
  mode = 'other'
  /** Whether the peer is a shell that shows our prompt. */
  isShell = false
  last: Prompt | null = null
  /** The line above the prompt, such as `[edit system]`, or an empty string if the device prints none. */
  place = ''
  #modes: Modes
  #sign = '$'
  readonly #settle: number
  /** The non-shell prompts seen so far, to which `exit` may return. */
  readonly #outside = new Map<string, Prompt>()

  /** @param settle the silence in ms that ends a reply */
  constructor(modes: Modes, settle: number) {
    this.#modes = modes
    this.#settle = settle
  }

  /** The prompt with the line above it. For a shell, it is `#` for root and `$` for other users. */
  get text(): string {
    return this.isShell ? this.#sign : `${this.place}\n${this.last?.text ?? ''}`.trim()
  }

  /** Switches to another driver's modes. */
  use(modes: Modes): void {
    this.#modes = modes
    if (this.isShell) this.#enter(modes.of(this.#sign, null)?.mode ?? null)
    else if (this.last !== null) this.show({ ...this.last }, this.place)
  }

  /** Records a prompt that was learned or that followed a command, with the line above it. */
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

  /** Records our shell prompt, which shows whether the user is root. */
  showShell({ sign }: ShellState): void {
    this.isShell = true
    this.#sign = sign
    this.#enter(this.#modes.of(sign, null)?.mode ?? null)
  }

  /** `false` if the driver knows that the last prompt belongs to a mode without a shell. */
  get mayBeShell(): boolean {
    return this.mode === 'other' || this.#modes.isShell(this.mode) || this.#modes.names.length === 0
  }

  /** Returns whether the last prompt appears to belong to a shell, in which we could set our own. */
  isLikeShell(before: 'login' | 'shell' | 'other'): boolean {
    const text = this.last?.text ?? ''
    if (isLikeShell(text)) return true
    if (before === 'login') return this.#modes.hasShell
    // After a command like "PS1=done" in a shell, any text is its prompt. A typical prompt may belong to
    // another program
    return before === 'shell' && !endsLikePrompt(text)
  }

  /** Returns the prompt that a line equals or ends with, or null. */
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
