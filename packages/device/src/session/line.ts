import { StoredText } from './stored-text.ts'

/** No terminal is wider, so the cursor cannot move further to the right. */
const WIDEST = 1000
/** The cursor cannot go back further than this. It keeps the time for a line linear, whatever its length. */
const REACH = 16_384

/** The line that the cursor is in. It has no right margin: what a device sends as one line stays one line. */
export class Line {
  /** Everything that was written, in the order of arrival, if the cursor has gone back. Otherwise null. */
  written: string | null = null
  /** What the cursor cannot reach any more. */
  #fixed: StoredText | null = null
  #text = ''
  #column = 0
  /** Where a carriage return leads. A terminal shows a pager behind a wrapped line in a row of its own. */
  #margin = 0
  /** What stands before this column has been answered. */
  #passed = 0
  /** Where a pager is that has got its key, until the device erases it. */
  #pager: { start: number; end: number } | null = null

  get hasPager(): boolean {
    return this.#pager !== null
  }

  get isEmpty(): boolean {
    return this.#text === ''
  }

  /** What a device that waits has asked or prompted. It ends at the cursor: some prompts have a part at the right margin. */
  get waiting(): string {
    return this.#text.slice(this.#passed, this.#column > this.#passed ? this.#column : undefined)
  }

  /** The line up to the cursor, or null if nothing stands behind the cursor. */
  get beforeCursor(): string | null {
    return this.#column > 0 && this.#column < this.#text.length ? this.#text.slice(0, this.#column) : null
  }

  /** What a terminal shows, without the text of a pager. */
  get shown(): string {
    const pager = this.#pager
    const text = pager === null ? this.#text : this.#text.slice(0, pager.start) + this.#text.slice(pager.end)
    // Blanks at the end have been written over something else
    return (this.#fixed?.pieces.join('') ?? '') + (this.written === null ? text : text.trimEnd())
  }

  write(text: string): void {
    if (this.#column < this.#text.length) this.#beginEdit()
    if (this.written !== null && this.written.length < 4 * REACH) this.written += text
    if (this.#column === this.#text.length) this.#text += text
    else {
      const before = this.#text.slice(0, this.#column).padEnd(this.#column)
      this.#text = before + text + this.#text.slice(this.#column + text.length)
    }
    this.#column += text.length
    if (this.#column > 2 * REACH) this.#fix()
  }

  carriageReturn(): void {
    this.#column = this.#margin
  }

  moveBy(columns: number): void {
    this.#column = Math.max(0, Math.min(this.#column + columns, Math.max(WIDEST, this.#text.length)))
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
    this.#passed = Math.min(this.#passed, start)
  }

  /** What the line has so far has been answered: it stays, but is not `waiting` any more. */
  pass(): void {
    this.#passed = this.#text.length
  }

  /** The last `length` characters of `waiting` are a pager. */
  removePager(length: number): void {
    const start = this.#passed + this.waiting.length - length
    this.#margin = this.#text.slice(0, start).trim() === '' ? 0 : start
    this.#pager = { start: this.#margin, end: this.#text.length }
    this.pass()
  }

  #beginEdit(): void {
    this.written ??= this.#text
    if (this.#pager !== null) {
      // Devices do not always erase all of it
      this.#text = this.#text.slice(0, this.#pager.start)
      this.#column = Math.min(this.#column, this.#pager.start)
      this.#pager = null
    }
    this.#passed = Math.min(this.#passed, this.#column)
  }

  #fix(): void {
    if (this.#pager !== null) {
      const { start, end } = this.#pager
      this.#text = this.#text.slice(0, start) + this.#text.slice(end)
      this.#column -= end - start
      this.#pager = null
    }
    const reach = Math.max(0, this.#column - REACH)
    const length = /[\udc00-\udfff]/.test(this.#text[reach] ?? '') ? reach + 1 : reach
    this.#fixed ??= new StoredText()
    this.#fixed.append(this.#text.slice(0, length))
    this.#text = this.#text.slice(length)
    this.#column -= length
    this.#margin = 0
    this.#passed = 0
  }
}
