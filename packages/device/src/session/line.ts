import { StoredText } from './stored-text.ts'

/** The width of the widest terminal, which limits cursor movement to the right. */
const MAX_COLUMNS = 1000
/** How far the cursor can move back. The limit keeps the processing time linear in the line's length. */
const MAX_CURSOR_REACH = 16_384

/** The line that contains the cursor. It has no right margin, so a long line is never wrapped. */
export class Line {
  /** All text written to the line in order of arrival, if any was overwritten. Otherwise null. */
  written: string | null = null
  /** The start of the line, which the cursor can no longer reach. */
  #frozenText: StoredText | null = null
  #text = ''
  #column = 0
  /**
   * The column that a carriage return moves to, normally 0. If a pager prompt follows output on this line, it
   * is the column where that prompt starts, because a real terminal has wrapped there and shows the prompt on
   * its own row.
   */
  #margin = 0
  /**
   * The end column of the text that has been answered, such as a question or pager prompt. The text after it
   * may be a new prompt.
   */
  #answeredEnd = 0
  /**
   * The columns of a pager prompt, such as `--More--`, that has been answered. Null once the device has
   * erased it.
   */
  #pager: { start: number; end: number } | null = null

  get hasPager(): boolean {
    return this.#pager !== null
  }

  get isEmpty(): boolean {
    return this.#text === ''
  }

  /**
   * The text at which the device may be waiting for input: a possible prompt or question. It starts after any
   * text that has already been answered. It ends at the cursor, because some prompts also print text at the
   * right margin.
   */
  get pendingText(): string {
    return this.#text.slice(this.#answeredEnd, this.#column > this.#answeredEnd ? this.#column : undefined)
  }

  /** The text before the cursor, or null if the cursor is at either end of the line. */
  get beforeCursor(): string | null {
    return this.#column > 0 && this.#column < this.#text.length ? this.#text.slice(0, this.#column) : null
  }

  /** The text that a terminal would show, without any pager. */
  get shown(): string {
    const pager = this.#pager
    const text = pager === null ? this.#text : this.#text.slice(0, pager.start) + this.#text.slice(pager.end)
    // Trim an edited line, because devices erase text by overwriting it with spaces
    return (this.#frozenText?.pieces.join('') ?? '') + (this.written === null ? text : text.trimEnd())
  }

  write(text: string): void {
    if (this.#column < this.#text.length) this.#beginEdit()
    if (this.written !== null && this.written.length < 4 * MAX_CURSOR_REACH) this.written += text
    if (this.#column === this.#text.length) this.#text += text
    else {
      const before = this.#text.slice(0, this.#column).padEnd(this.#column)
      this.#text = before + text + this.#text.slice(this.#column + text.length)
    }
    this.#column += text.length
    if (this.#column > 2 * MAX_CURSOR_REACH) this.#freezeStart()
  }

  carriageReturn(): void {
    this.#column = this.#margin
  }

  moveBy(columns: number): void {
    this.#column = Math.max(0, Math.min(this.#column + columns, Math.max(MAX_COLUMNS, this.#text.length)))
  }

  moveTo(column: number): void {
    this.carriageReturn()
    this.moveBy(column)
  }

  erase(part: 'before' | 'behind' | 'all'): void {
    if (part === 'behind' && this.#column >= this.#text.length) return
    if (this.isEmpty) return
    if (this.#pager !== null && part !== 'behind') this.#column = Math.min(this.#column, this.#pager.start)
    this.#beginEdit()
    const start = part === 'behind' ? this.#column : this.#margin
    const rest = part === 'before' ? this.#text.slice(this.#column + 1) : ''
    const kept = this.#text.slice(0, start)
    this.#text = rest === '' ? kept : kept.padEnd(this.#column + 1) + rest
    this.#answeredEnd = Math.min(this.#answeredEnd, start)
  }

  /** Marks the text so far as answered. It stays in the line, but is no longer `pendingText`. */
  markAnswered(): void {
    this.#answeredEnd = this.#text.length
  }

  /**
   * Marks the last `length` characters of `pendingText` as an answered pager prompt, which `shown` then
   * omits.
   */
  removePager(length: number): void {
    const start = this.#answeredEnd + this.pendingText.length - length
    this.#margin = this.#text.slice(0, start).trim() === '' ? 0 : start
    this.#pager = { start: this.#margin, end: this.#text.length }
    this.markAnswered()
  }

  #beginEdit(): void {
    this.written ??= this.#text
    if (this.#pager !== null) {
      // Remove the whole pager, because devices do not always erase all of it
      this.#text = this.#text.slice(0, this.#pager.start)
      this.#column = Math.min(this.#column, this.#pager.start)
      this.#pager = null
    }
    this.#answeredEnd = Math.min(this.#answeredEnd, this.#column)
  }

  #freezeStart(): void {
    if (this.#pager !== null) {
      const { start, end } = this.#pager
      this.#text = this.#text.slice(0, start) + this.#text.slice(end)
      this.#column -= end - start
      this.#pager = null
    }
    const reach = Math.max(0, this.#column - MAX_CURSOR_REACH)
    const length = /[\udc00-\udfff]/.test(this.#text[reach] ?? '') ? reach + 1 : reach
    this.#frozenText ??= new StoredText()
    this.#frozenText.append(this.#text.slice(0, length))
    this.#text = this.#text.slice(length)
    this.#column -= length
    this.#margin = 0
    this.#answeredEnd = 0
  }
}
