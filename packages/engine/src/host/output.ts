// What engines print, line by line.

/** A line that an engine has printed. */
export interface OutputLine {
  /** The engine's name. */
  engine: string
  /** What printed it: `resize of item 17`. Absent for lines of native code, and of programs that tasks start. */
  task?: string
  stream: 'stdout' | 'stderr'
  /** Without its line end. */
  text: string
  /** True if the line ends with a carriage return, or follows one and has no end yet: the engine will redraw it. */
  progress?: true
}

/** Characters after which a line without an end is passed on in pieces. */
const LONGEST_LINE = 1_000_000
/** What is known of stderr when an engine dies. */
const LAST_CHARACTERS = 4000

/** Milliseconds after which a line that is being redrawn is passed on as far as it is. */
const REDRAW = 100

/** Cuts a stream of text into lines. Each state of a line that is redrawn with `\r` is one. */
export class Lines {
  #rest = ''
  /** Whether the current line follows a carriage return. */
  #isRedrawn = false
  /** Whether a part of the current line was passed on. */
  #isShown = false
  #timer: NodeJS.Timeout | undefined
  readonly #line: (text: string, isProgress: boolean) => void
  readonly #keep: () => void

  /** @param keep is called when the last state of a redrawn line is final */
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

  /** What has no line end is a line, too. */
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

/** Remembers the end of a text. */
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
