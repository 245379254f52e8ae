import type { InternalText } from './transport.ts'

/** Matches the line that precedes the output of a wrapped statement, even if its mark contains a secret. */
const BEGIN_LINE = /_(?:[\da-f]|<[^<>]+>){1,8}::> \r*\n/
/** Matches our prompts, and what the internal commands print. */
const INTERNAL_OUTPUT = /_<mark>:[\d:+]+> |pipe:[\d ]*:|_czmq_sum:\d+\s+\d+/g

/**
 * Withholds from listeners the echo and output of a line that this package has generated. In all texts, the
 * prompt's mark has been replaced by `<mark>`.
 */
export class InternalOutput {
  readonly #typedLines: readonly string[]
  readonly #about: InternalText
  /** The text so far, or null once all further text is the user's. */
  #held: string | null = ''

  constructor(typed: string, about: InternalText) {
    this.#typedLines = typed.split('\r')
    this.#about = about
  }

  /** Returns the text to show now. */
  push(text: string): string {
    if (this.#held === null) return text
    const { statement } = this.#about
    this.#held += text
    const mayBegin = statement !== undefined && text.includes('\n')
    const begin = mayBegin ? BEGIN_LINE.exec(this.#held) : null
    if (begin === null) return ''
    const output = this.#held.slice(begin.index + begin[0].length)
    this.#held = this.#held.slice(0, begin.index)
    const echo = this.#held.includes('_czmq_begin') ? `${statement}\n`.replace(/[\r\n]/g, '\r\n') : ''
    return echo + this.end() + output
  }

  /** Stops withholding text, and returns what background jobs have printed in the meantime. */
  end(): string {
    const lines = this.#about.hasJobs ? (this.#held ?? '').split(/(?<=\n)/) : []
    this.#held = null
    let echoCount = 0
    const removeEcho = (line: string) => {
      const typed = this.#typedLines[echoCount]
      if (typed === undefined || !line.includes(typed)) return line
      echoCount++
      return line.replace(typed, '')
    }
    const rest = lines.map((line) => removeEcho(line).replace(INTERNAL_OUTPUT, ''))
    // Beside a whole echo, internal text comes from a line editor that redraws. If a job has interrupted the echo,
    // its output shares lines with the pieces, so keep those lines
    const isWhole = echoCount >= this.#typedLines.length - 1
    return rest.filter((line) => /[^\s⏎]/.test(line) && !(isWhole && line.includes('_czmq'))).join('')
  }
}
