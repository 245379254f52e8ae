// Splits the engines' output into lines.

/** A line that an engine has printed. */
export interface OutputLine {
  /** The engine's name. */
  engine: string
  /**
   * The task that printed the line, such as `resize of item 17`. Absent for output from native code and from
   * subprocesses.
   */
  task?: string
  /** The stream that the line was written to. */
  stream: 'stdout' | 'stderr'
  /** The text of the line, without the line break. */
  text: string
  /**
   * True if the engine will redraw the line: it ends with a carriage return, or follows one and is still
   * unterminated.
   */
  progress?: true
}

/** An unterminated line is emitted once it exceeds this length. */
const LONGEST_LINE = 1_000_000
/** The length of the stderr tail that is kept for reporting an engine's death. */
const LAST_CHARACTERS = 4000

/** The delay after which an unterminated progress line is emitted. */
const REDRAW = 100

/** Splits a text stream into lines. Each state of a line that is redrawn with `\r` is emitted separately. */
export class Lines {
  #rest = ''
  /** Whether the current line follows a carriage return. */
  #isRedrawn = false
  /** Whether part of the current line has been emitted. */
  #isShown = false
  #timer: NodeJS.Timeout | undefined
  readonly #line: (text: string, isProgress: boolean) => void
  readonly #keep: () => void

  /** @param keep called when a redrawn line is terminated, which makes its last state final */
  constructor(line: (text: string, isProgress: boolean) => void, keep: () => void = () => {}) {
    this.#line = line
    this.#keep = keep
  }

  add(text: string): void {
    let start = 0
    for (const { 0: end, index } of text.matchAll(/\r?\n|\r/g)) {
      this.#rest += text.slice(start, index)
      start = index + end.length
      if (end === '\r') this.#redraw()
      else if (this.#rest === '' && !this.#isShown) this.#line('', false)
      else this.end()
    }
    this.#rest += text.slice(start)
    if (this.#rest.length > LONGEST_LINE) this.end()
    else if (this.#isRedrawn && this.#rest !== '')
      this.#timer ??= setTimeout(() => this.#redraw(), REDRAW).unref()
  }

  /** Ends the current line, and emits any buffered text. */
  end(): void {
    if (this.#rest !== '') this.#pass(false)
    else if (this.#isShown) this.#keep()
    this.#isRedrawn = false
    this.#isShown = false
  }

  #redraw(): void {
    this.#isRedrawn = true
    if (this.#rest === '') return
    this.#isShown = true
    this.#pass(true)
  }

  #pass(isProgress: boolean): void {
    const text = this.#rest
    this.#rest = ''
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#line(text, isProgress)
  }
}

/** Keeps the tail of a text stream. */
export class LastLines {
  #text = ''

  add(line: string): void {
    this.write(`${line}\n`)
  }

  write(text: string): void {
    this.#text += text
    if (this.#text.length > 2 * LAST_CHARACTERS) this.#text = this.#text.slice(-LAST_CHARACTERS)
  }

  toString(): string {
    return this.#text.slice(-LAST_CHARACTERS).trimEnd()
  }
}
