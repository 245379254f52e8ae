import type { Echo, EchoMode } from './echo.ts'
import type { Input } from './input.ts'
import type { LastLine } from './logs.ts'
import type { SharedParts } from './parts.ts'
import type { PromptFinder } from './screen.ts'

/** Matches what tcsh prints after its last prompt. */
const CSH_EXIT_MESSAGE = /^(exit|logout)\n?$/

export type JobOutputParts = Input & SharedParts & { readonly echoing: EchoMode }

/** The start of an exchange's output. */
interface OutputStart {
  readonly echo: Echo
  /**
   * Returns the index of the line after the echo, or after the mark of a wrapped statement. Returns null if
   * neither has arrived yet.
   */
  findStart(): number | null
}

/**
 * Separates the echo and the prompt of one exchange from the output of background jobs. The terminal may
 * insert the echo or the prompt anywhere in that output.
 */
export class JobOutput {
  /** Our prompt and its arrival time. Set only if a background job has printed text after the prompt. */
  prompt: (LastLine & { readonly time: number }) | null = null
  /**
   * Whether the echo may be mixed with the output. If the command has started a job, the value is true until
   * {@link removeEcho} finds the echo.
   */
  isMixed: boolean
  readonly #parts: JobOutputParts
  readonly #start: OutputStart

  constructor(parts: JobOutputParts, start: OutputStart) {
    this.#parts = parts
    this.#start = start
    this.isMixed = parts.hasEcho && parts.isAfterJob === true
  }

  readonly findPrompt: PromptFinder = (line, text) => {
    const { terminal, ourPrompt, wrapped, isUnfinished } = this.#parts
    const { screen } = terminal
    const end = ourPrompt.findEnd(line, text)
    if (end < 0 || end === text.length || this.prompt !== null) return -1
    const prompt = line + text.slice(0, end)
    const state = ourPrompt.read(prompt)
    // Ignore a modified prompt, because it may come from a nested shell that has inherited our prompt. Also
    // ignore a continuation prompt after a complete statement, because it may be ordinary output: `set`, for
    // example, prints the value of PS2
    if (state?.prompt !== 'intact' || (state.status === '+' && !isUnfinished)) return -1
    // A prompt before the echo belongs to an earlier line
    const isAfterEcho =
      this.#start.findStart() !== null ||
      (wrapped === undefined && this.#start.echo.isSpreadOver(screen.lines.slice(0, -1)))
    if (!isAfterEcho) return -1
    this.prompt = { text: prompt, index: screen.count, time: performance.now() }
    return end
  }

  /** The text that jobs have printed after the prompt so far. */
  get textAfterPrompt(): string {
    const { terminal, ourPrompt, dialogue, mayEnd } = this.#parts
    if (this.prompt === null) return ''
    const text = ourPrompt.removeMarks(terminal.screen.lines.slice(this.prompt.index + 1).join('\n'))
    if (mayEnd && CSH_EXIT_MESSAGE.test(text)) return ''
    // Drop blank text if a question was answered. The carriage return after the answer may have reached the
    // shell, which then prints an empty line and another prompt
    return dialogue.isAnswered && text.trim() === '' ? '' : text
  }

  /** Returns the lines without the echo, or null if the echo is not found in one piece. */
  removeEcho(lines: readonly string[], typed: string): string[] | null {
    const { ourPrompt, wrapped, echoing, isAfterJob = false } = this.#parts
    const text = lines.join('\n')
    const echo = `${(wrapped ?? typed).replaceAll('\r', '\n')}\n`
    const at = echoing === 'first line' ? -1 : text.indexOf(echo)
    const isCertain = at === 0 || (at > 0 && !text.includes(echo, at + 1))
    this.isMixed = isAfterJob ? !isCertain : at < 0 && this.#start.findStart() === null
    if (at < 0 || (!isCertain && !isAfterJob)) return null
    // Unless this command has started a job, any text before the echo comes from earlier commands
    const output = (isAfterJob ? text.slice(0, at) : '') + text.slice(at + echo.length)
    return (wrapped === undefined ? output : ourPrompt.removeMarks(output)).split('\n')
  }
}
